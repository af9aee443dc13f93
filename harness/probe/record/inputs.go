package record

import (
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// This file takes a body apart into the texts that may have come from the inputs of a page.

// input is one such text.
type input struct {
	field, text string
	sent        string // its spelling in the body
}

// inputs visits them.
type inputs func(input)

const longestInput = 1024

var (
	graphQL = regexp.MustCompile(`^\s*(?:mutation|query)\b[^{]*\{`)
	// literals are the texts in code and in XML, each after its name.
	literals = []*regexp.Regexp{
		regexp.MustCompile(`(?:([\w-]+)\s*[:=]\s*)?"((?:[^"\\\n]|\\.)*)"`),
		regexp.MustCompile(`<([\w:-]+)[^<>]*>([^<\n]+)</`),
	}
)

func (visit inputs) body(contentType string, body []byte) {
	r := request.Request{ContentType: contentType, Body: string(body)}
	if r.Format() == request.Opaque {
		visit.text(input{"", r.Body, r.Body})
	}
	visit.fields(r.Fields())
}

// fields leaves out files and JSON numbers, since an input gives a text.
func (visit inputs) fields(fields []request.Field) {
	for _, f := range fields {
		if f.Syntax != request.File && f.Syntax != request.JSONLiteral {
			visit.text(input{f.Key, f.Value, f.Raw})
		}
	}
}

// text looks into what is too much for one line of a form.
func (visit inputs) text(in input) {
	switch {
	case in.text == "":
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
