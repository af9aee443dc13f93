package history

import (
	"bytes"
	"html"
	"regexp"
)

// page begins an HTML page.
var page = regexp.MustCompile(`(?i)^\s*(<\?xml[^>]*>\s*)?<(!doctype\s+html|html)\b`)

// markup is what a page has beside its text.
var markup = regexp.MustCompile(`(?is)<(head|style|script)\b.*?(</(head|style|script)\s*>|$)|<!--.*?(-->|$)|<[^>]*(>|$)`)

// Text is the body of an answer for people. Frameworks answer errors with HTML pages, whose text says more than their beginning.
func Text(body []byte) string {
	if page.Match(body) {
		if found := bytes.Fields(markup.ReplaceAll(body, []byte(" "))); len(found) > 0 {
			return html.UnescapeString(string(bytes.Join(found, []byte(" "))))
		}
	}
	return string(bytes.TrimSpace(body))
}
