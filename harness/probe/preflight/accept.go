package preflight

import "regexp"

const fieldAccept = "accept"

var (
	acceptField = regexp.MustCompile(`(?m)^\x{FEFF}?["']?accept["']?[ \t]*:`)
	// acceptBlock has the line of that field without a value, and the beginning of its first entry if it has one.
	acceptBlock = regexp.MustCompile(`(` + acceptField.String() + `[ \t]*(?:#.*)?\r?\n)(?:(?:[ \t]*(?:#.*)?\r?\n)*( *-)\s)?`)
)

// withAccepted gives an entry of accept a line of its own, above the comments of the others. found is false if the
// list stands in brackets.
func withAccepted(text, entry, newline string) (edited string, found bool) {
	if text != "" && text[len(text)-1] != '\n' {
		text += newline
	}
	if !acceptField.MatchString(text) {
		text += fieldAccept + ":" + newline
	}
	at := acceptBlock.FindStringSubmatchIndex(text)
	if at == nil {
		return "", false
	}
	dash := "  -"
	if at[4] >= 0 {
		dash = text[at[4]:at[5]]
	}
	return text[:at[3]] + dash + " " + entry + newline + text[at[3]:], true
}
