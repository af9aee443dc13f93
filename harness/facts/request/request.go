// Package request reads the values of an HTTP request, and replaces them. It knows the path, the query, and bodies of
// JSON, JSON lines, forms and multipart forms, so that its callers treat all of them alike.
//
// POST /carts/7?coupon=A with {"items":[{"count":2}]} has four fields: the segments "carts" and "7", the parameter
// coupon, and the member items.0.count. The package is pure, and a replacement keeps every other byte.
package request

import (
	"slices"
	"strings"
)

// Request has the parts of an HTTP request that hold values. Any of them may be empty.
type Request struct {
	Path        string // with the query
	ContentType string // only a form needs it; without it, a body such as a=1&b=2 is read as a form
	Body        string
}

// Fields lists the values of the path, the query and the body, in the order in which they are written.
// A text that holds a JSON object or array, such as payload={"id":7}, gives its members: payload.id.
func (r Request) Fields() []Field {
	path, query, _ := strings.Cut(r.Path, "?")
	fields := slices.Concat(segments(path), pairs(Query, query, len(path)+1), r.bodyFields())
	counts := map[Field]int{}
	for i, f := range fields {
		name := Field{In: f.In, Name: f.Name}
		fields[i].nth = counts[name]
		counts[name]++
	}
	return fields
}

// BodyFields lists the fields of a body whose content type is not known.
func BodyFields[Text ~string | ~[]byte](body Text) []Field {
	return Request{Body: string(body)}.Fields()
}

// Find returns the field of r that has the place and the name of f. So f may come from another request of the route.
func (r Request) Find(f Field) (Field, bool) {
	fields := r.Fields()
	at := slices.IndexFunc(fields, f.SamePlace)
	if at < 0 {
		return Field{}, false
	}
	return fields[at], true
}

// With returns the request with another value in one field, escaped as that place demands. f may come from another
// request of the route. A request that lacks the field is returned unchanged.
func (r Request) With(f Field, value string) Request {
	return r.Map(func(own Field) string {
		if own.SamePlace(f) {
			return value
		}
		return own.Value
	})
}

// Map returns the request with the value that replace gives for each field. It calls replace in the order of Fields.
func (r Request) Map(replace func(Field) string) Request {
	var inPath, inBody []edit
	for _, f := range r.Fields() {
		value := replace(f)
		switch {
		case value == f.Value:
		case f.In == Body:
			inBody = append(inBody, edit{f, value})
		default:
			inPath = append(inPath, edit{f, value})
		}
	}
	r.Path = apply(r.Path, nil, inPath)
	r.Body = apply(r.Body, nil, inBody)
	return r
}

type edit struct {
	field Field
	value string
}

// apply makes edits, which are in the order of the text. holder is the field whose value the text is, or nil for a
// whole path or body.
func apply(text string, holder *Field, edits []edit) string {
	if len(edits) == 0 {
		return text
	}
	var out strings.Builder
	done := 0
	for len(edits) > 0 {
		f := edits[0].field.below(holder)
		value := edits[0].value
		count := 1
		if edits[0].field.holder != holder { // f holds a document, which takes all its edits at once
			for count < len(edits) && edits[count].field.below(holder) == f {
				count++
			}
			value = apply(f.Value, f, edits[:count])
		}
		out.WriteString(text[done:f.start])
		out.WriteString(f.spell(value))
		done = f.start + len(f.Raw)
		edits = edits[count:]
	}
	out.WriteString(text[done:])
	return out.String()
}
