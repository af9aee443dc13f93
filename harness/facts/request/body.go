package request

import (
	"regexp"
	"strings"
)

// Format is the way in which a body is written.
type Format int

// The formats.
const (
	Opaque Format = iota // it has no fields: it is empty, or XML, prose or binary
	JSON
	JSONLines
	Form
	Multipart
)

var beginsAsForm = regexp.MustCompile(`^[\w.%\[\]$:+-]+=`)

// Format trusts the body more than its content type, since curl calls JSON a form, and fetch calls it text.
func (r Request) Format() Format {
	switch {
	case isJSON(r.Body):
		return JSON
	case isJSONLines(r.Body):
		return JSONLines
	case r.delimiter() != "":
		return Multipart
	case strings.HasPrefix(strings.ToLower(r.ContentType), "application/x-www-form-urlencoded"):
		return Form
	case r.ContentType == "" && beginsAsForm.MatchString(r.Body):
		return Form
	}
	return Opaque
}

func (r Request) bodyFields() []Field {
	switch r.Format() {
	case JSON:
		return document(Field{In: Body}, r.Body, 0)
	case JSONLines:
		return lines(r.Body)
	case Form:
		return pairs(Body, r.Body, 0)
	case Multipart:
		return parts(r.Body, r.delimiter())
	}
	return nil
}
