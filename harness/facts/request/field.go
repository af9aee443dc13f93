package request

import (
	"encoding/json"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// Place is the part of a request in which a field stands.
type Place string

// The places. Saved facts hold these words.
const (
	Path  Place = "path"
	Query Place = "query"
	Body  Place = "body"
)

// Syntax says how a value is written.
type Syntax int

// The ways to write a value.
const (
	Segment     Syntax = iota // of a path
	Pair                      // name=value, in a query or a form
	JSONString                // in quotes
	JSONLiteral               // a number, true or false. A null is no field
	Part                      // of a multipart form
	File                      // a part with a file name. Its value is the content
)

// Field is one value of a request.
type Field struct {
	In     Place
	Name   string // such as items.0.count. A segment has its number, from 1
	Key    string // the last name in Name that is no index, such as count; "" for a segment
	Value  string // without escapes and quotes
	Raw    string // as it is written, without quotes
	Syntax Syntax
	Middle bool // it is in an array, and neither in the first element nor in the last

	nth    int    // among the fields of that name, from 0
	start  int    // of Raw in the path, the body, or the value of the holder
	holder *Field // whose text is the JSON document with this field; nil for none
}

// SamePlace reports whether two fields, of one request or of two, stand at the same place.
func (f Field) SamePlace(other Field) bool {
	return f.In == other.In && f.Name == other.Name && f.nth == other.nth
}

// Offset says where Raw begins in Request.Path or Request.Body. ok is false for a member of a document inside a text.
func (f Field) Offset() (offset int, ok bool) { return f.start, f.holder == nil }

// Whole is the text of the whole document for a member of a document inside a text, and otherwise Value.
func (f Field) Whole() string { return f.below(nil).Value }

var number = regexp.MustCompile(`^(\d{1,9})(\.\d+)?$`)

// Number reads a value such as 12.50, also from a text, as 12 and ".50". ok is false for a negative number, and for
// more than nine digits, which make an id or a time.
func (f Field) Number() (whole int64, fraction string, ok bool) {
	m := number.FindStringSubmatch(f.Value)
	if m == nil || f.Syntax == File {
		return 0, "", false
	}
	whole, _ = strconv.ParseInt(m[1], 10, 64) // nine digits fit
	return whole, m[2], true
}

// spell returns the text that replaces Raw. A word in place of a JSON number gets quotes.
func (f Field) spell(value string) string {
	switch f.Syntax {
	case Segment:
		return url.PathEscape(value)
	case Pair:
		return url.QueryEscape(value)
	case JSONString:
		quoted := gjson.AppendJSONString(nil, value)
		return string(quoted[1 : len(quoted)-1])
	case JSONLiteral:
		if !json.Valid([]byte(value)) || strings.ContainsAny(value, "\"{[ \t\r\n") {
			return string(gjson.AppendJSONString(nil, value))
		}
	}
	return value
}

// below returns f itself, or the holder of f, that stands directly in the value of outer.
func (f *Field) below(outer *Field) *Field {
	for f.holder != outer {
		f = f.holder
	}
	return f
}
