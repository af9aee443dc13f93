package record

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"regexp"
	"strings"

	"github.com/tidwall/gjson"
)

// This file takes a body apart into the texts that may have come from the inputs of a page.

// input is one such text.
type input struct {
	field, text string
	sent        string // its spelling in the body
}

// inputs visits them.
type inputs func(input)

const (
	longestInput  = 1024
	deepestInputs = 32 // of documents inside one another
)

var (
	graphQL = regexp.MustCompile(`^\s*(?:mutation|query)\b[^{]*\{`)
	// literals are the texts in code and in XML, each after its name.
	literals = []*regexp.Regexp{
		regexp.MustCompile(`(?:([\w-]+)\s*[:=]\s*)?"((?:[^"\\\n]|\\.)*)"`),
		regexp.MustCompile(`<([\w:-]+)[^<>]*>([^<\n]+)</`),
	}
)

func (visit inputs) body(contentType string, body []byte) {
	kind, params, _ := mime.ParseMediaType(contentType) // any other body is a text
	switch {
	case strings.HasPrefix(kind, "multipart/"):
		visit.parts(multipart.NewReader(bytes.NewReader(body), params["boundary"]))
	case gjson.ValidBytes(body):
		visit.json("", gjson.ParseBytes(body), 0)
	case kind == "application/x-www-form-urlencoded":
		visit.form(string(body))
	default:
		visit.text(input{"", string(body), string(body)}, 0)
	}
}

func (visit inputs) form(text string) {
	for _, m := range queryPair.FindAllStringSubmatch(text, -1) {
		visit.text(input{unescape(m[1]), unescape(m[2]), m[2]}, 0)
	}
}

func unescape(text string) string {
	plain, err := url.QueryUnescape(text)
	if err != nil {
		return text
	}
	return plain
}

func (visit inputs) parts(parts *multipart.Reader) {
	for {
		part, err := parts.NextPart()
		if err != nil {
			return
		}
		content, _ := io.ReadAll(part) // a large body is cut off
		if part.FileName() == "" || gjson.ValidBytes(content) {
			visit.text(input{part.FormName(), string(content), string(content)}, 0)
		}
	}
}

// json leaves out numbers, since an input gives a text.
func (visit inputs) json(field string, v gjson.Result, depth int) {
	if v.Type == gjson.String {
		visit.text(input{field, v.Str, strings.Trim(v.Raw, `"`)}, depth)
	}
	if v.Type != gjson.JSON || depth > deepestInputs {
		return
	}
	for key, member := range v.ForEach {
		if v.IsObject() {
			field = key.Str
		}
		visit.json(field, member, depth+1)
	}
}

// text looks into a document, and into what is too much for one line of a form.
func (visit inputs) text(in input, depth int) {
	document := gjson.Parse(in.text)
	switch {
	case in.text == "":
	case document.Type == gjson.JSON && gjson.Valid(in.text):
		visit.json("", document, depth+1)
	case len(in.text) > longestInput, strings.Contains(in.text, "\n"), graphQL.MatchString(in.text):
		for _, literal := range literals {
			for _, m := range literal.FindAllStringSubmatch(in.text, -1) {
				if m[2] != "" && len(m[2]) <= longestInput {
					visit(input{m[1], m[2], m[2]})
				}
			}
		}
	default:
		visit(in)
	}
}
