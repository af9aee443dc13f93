package preflight

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Declare adds proposals to a target file. It edits the text, so that comments and layout stay. If the result does not
// say what it should, the file is left as it was.
func Declare(file string, proposals []Proposal) error {
	before, err := target.Load(file)
	if err != nil {
		return err
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	text := string(data)
	for _, p := range proposals {
		text = addToList(text, p.Field, p.Place)
	}
	after, err := target.Parse(file, []byte(text))
	if err != nil || len(after.Once)+len(after.NotCompared) != len(before.Once)+len(before.NotCompared)+len(proposals) {
		return fmt.Errorf("%s: --write cannot edit a file of this form, and has changed nothing; add the proposed lines yourself", file)
	}
	return os.WriteFile(file, []byte(text), 0o600) // in place: a link and the permissions stay
}

// addToList puts an element first into a list at the top level of a YAML text, or adds the list at the end.
func addToList(text, field, element string) string {
	newline := "\n"
	if strings.Contains(text, "\r\n") {
		newline = "\r\n"
	}
	key := `(?m)^\x{FEFF}?` + field + `:(?:\s|#.*\n)*?`
	if at := regexp.MustCompile(key + `\[(\s*\])?`).FindStringSubmatchIndex(text); at != nil {
		if at[2] >= 0 {
			return text[:at[2]] + element + text[at[2]:]
		}
		return text[:at[1]] + element + ", " + text[at[1]:]
	}
	if at := regexp.MustCompile(key + `^( *- )`).FindStringSubmatchIndex(text); at != nil {
		return text[:at[3]] + element + newline + text[at[2]:]
	}
	if !strings.HasSuffix(text, "\n") {
		text += newline
	}
	return text + field + ": [" + element + "]" + newline
}
