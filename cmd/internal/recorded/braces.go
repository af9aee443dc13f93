package recorded

import (
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// savedPrefix begins the placeholders for values from answers.
const savedPrefix = "saved_"

var (
	inBraces    = regexp.MustCompile(`\{\{[^{}\r\n]*\}\}`)
	placeholder = regexp.MustCompile(`\{\{\s*(?:unique|number|timestamp|key|position|` + savedPrefix + `\w+|` +
		`(?:number|choice|braces):[^{}]*)\s*\}\}`)
)

// keepBraces makes the target file send a text such as {{name}} as it is. Idemstorm's own placeholders stay.
func keepBraces(text string) string {
	return inBraces.ReplaceAllStringFunc(text, func(found string) string {
		if placeholder.MatchString(found) {
			return found
		}
		return "{{braces:" + strings.TrimPrefix(found, "{{")
	})
}

// literal makes the target file send any bytes as they are. Lines of text stay readable, so that their secrets are found.
func literal(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if !utf8.ValidString(line) || strings.ContainsAny(line, "\x00\ufeff") {
			out.WriteString("{{bytes:" + base64.StdEncoding.EncodeToString([]byte(line)) + "}}")
			continue
		}
		line = inBraces.ReplaceAllStringFunc(line, func(found string) string { return "{{braces:" + found[len("{{"):] })
		out.WriteString(strings.ReplaceAll(line, "${", "$${"))
	}
	return out.String()
}

// warnOfBraces names the texts such as {{name}} that the file has kept from its source. Postman exports its variables so.
func (f *File) warnOfBraces(source string) {
	var names []string
	for _, found := range inBraces.FindAllString(source, -1) {
		if kept := keepBraces(found); kept != found && strings.Contains(string(f.Text), kept) && !slices.Contains(names, found) {
			names = append(names, found)
		}
	}
	if len(names) == 0 {
		return
	}
	if f.Warning != "" {
		f.Warning += ". Also, "
	}
	f.Warning += "it sends " + strings.Join(names, ", ") + " as text. If that stands for a variable, as in Postman, write its value"
}

// queryEscape escapes all but the placeholders.
func queryEscape(text string) (out string) {
	end := 0
	for _, at := range placeholder.FindAllStringIndex(text, -1) {
		out, end = out+url.QueryEscape(text[end:at[0]])+text[at[0]:at[1]], at[1]
	}
	return out + url.QueryEscape(text[end:])
}
