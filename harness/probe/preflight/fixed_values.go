package preflight

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/target"
)

var placeholder = regexp.MustCompile(`\{\{[^{}]*\}\}`)

// fixedValues lists the values of the body and the query that have no placeholder. The texts of the body come first,
// and its JSON numbers last, since those are mostly amounts.
func fixedValues(t target.Target) []request.Field {
	// Digits of the same length make {"n": {{number}}} valid JSON, and keep all offsets.
	masked := func(text string) string {
		return placeholder.ReplaceAllStringFunc(text, func(p string) string { return strings.Repeat("1", len(p)) })
	}
	var texts, parameters, numbers []request.Field
	for _, f := range (request.Request{Path: masked(t.Request.Path), Body: masked(t.Request.Body.Text)}).Fields() {
		at, isPlain := f.Offset()
		switch {
		case !isPlain || f.Raw == "" || f.In == request.Path || f.Syntax == request.File:
		case strings.ContainsAny(textAround(t, f)[at:at+len(f.Raw)], `{}\`):
		case f.In == request.Query:
			parameters = append(parameters, f)
		case f.Syntax != request.JSONLiteral:
			texts = append(texts, f)
		case strings.Trim(f.Raw, "0123456789") == "":
			numbers = append(numbers, f)
		}
	}
	return slices.Concat(texts, parameters, numbers)
}

// textAround is the body or the path of a target's request, whichever has the field.
func textAround(t target.Target, f request.Field) string {
	if f.In == request.Body {
		return t.Request.Body.Text
	}
	return t.Request.Path
}

// fixedFields are the values of a body that have no placeholder, by name.
func fixedFields(t target.Target) map[string]string {
	fields := map[string]string{}
	for _, f := range fixedValues(t) {
		if f.In == request.Body {
			fields[f.Key] = f.Value
		}
	}
	return fields
}
