package contract

import (
	"encoding/json"
	"html"
	"regexp"
	"strings"
)

// errorTextLimit bounds an error's text (bytes).
const errorTextLimit = 200

// tags are the parts of a page that are not its text.
var tags = regexp.MustCompile(`(?is)<(style|script)\b.*?</(style|script)>|<[^>]*>`)

// ErrorText returns the code and the message of an error answer for reports, or its shortened body if no known member has them.
func ErrorText(body []byte) string {
	var value any
	text := ""
	if json.Unmarshal(body, &value) == nil {
		text = errorText(value)
	}
	if text == "" {
		text = string(body)
		if strings.HasPrefix(strings.TrimSpace(text), "<") { // a page of HTML, or XML
			text = html.UnescapeString(tags.ReplaceAllString(text, " "))
		}
	}
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > errorTextLimit {
		text = strings.ToValidUTF8(text[:errorTextLimit], "") + " …"
	}
	return text
}

// errorText knows the members of common error formats: a plain "error", RFC 9457 (title, detail), OAuth (error_description), JSON:API and GraphQL (errors),
// FastAPI (detail[0].msg), Django (non_field_errors) and JSend (data).
func errorText(value any) string {
	switch value := value.(type) {
	case string:
		return value
	case []any:
		if len(value) > 0 {
			return errorText(value[0])
		}
	case map[string]any:
		var parts []string
		for _, names := range [][]string{
			{"error", "code", "errors", "non_field_errors", "data"},
			{"message", "detail", "title", "reason", "description", "error_description", "errorMessage", "error_message", "msg"},
		} {
			for _, name := range names {
				if text := errorText(value[name]); text != "" {
					parts = append(parts, text)
					break
				}
			}
		}
		return strings.Join(parts, ": ")
	}
	return ""
}
