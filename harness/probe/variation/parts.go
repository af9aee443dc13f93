package variation

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	values "github.com/idemstorm/idemstorm/harness/facts/request"
)

// request is a request with its key in place.
type request struct {
	path   string
	header http.Header
	body   string
}

// The places of values.
const (
	inBody   = string(values.Body)
	inPath   = string(values.Path)
	inQuery  = string(values.Query)
	inHeader = "header"
)

// part is one value of a request.
type part struct {
	in, name string
	value    string
	text     bool                       // it may have any length
	with     func(value string) request // the request with another value
}

// parts lists the values of a request, in an order that does not depend on them. Of a list it takes the first and the
// last element.
func (r request) parts() []part {
	var parts []part
	fields := r.read().Fields()
	for _, in := range []values.Place{values.Body, values.Query, values.Path} {
		for _, f := range fields {
			if f.In == in && f.Name != "" && !f.Middle && f.Syntax != values.File {
				parts = append(parts, r.partOf(f))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		whole := r.header.Get(name)
		last := strings.LastIndexAny(strings.TrimRight(whole, "="), " =") + 1 // after a scheme, or the name of a cookie
		parts = append(parts, part{in: inHeader, name: name, value: whole[last:], with: func(value string) request {
			other := request{r.path, r.header.Clone(), r.body}
			other.header.Set(name, whole[:last]+value)
			return other
		}})
	}
	return parts
}

func (r request) read() values.Request {
	return values.Request{Path: r.path, ContentType: r.header.Get("Content-Type"), Body: r.body}
}

func (r request) partOf(f values.Field) part {
	p := part{in: string(f.In), value: f.Value, text: f.In != values.Path && f.Syntax != values.JSONLiteral}
	p.with = func(value string) request {
		other := r.read().With(f, value)
		return request{other.Path, r.header, other.Body}
	}
	switch {
	case f.In == values.Path:
		at, _ := f.Offset()
		p.name = "the part of the path after " + r.path[:at]
	case f.In == values.Query:
		p.name = "the query parameter " + f.Name
	case f.Syntax == values.Pair || f.Syntax == values.Part:
		p.name = "the field " + f.Name
	default:
		p.name = "the member " + f.Name
	}
	return p
}

// respelled is the same request with its members or fields in the opposite order, and JSON with more white space.
func (r request) respelled() request {
	var list []string
	switch object := gjson.Parse(r.body); {
	case gjson.Valid(r.body) && object.IsObject():
		object.ForEach(func(name, value gjson.Result) bool {
			list = append(list, name.Raw+" : "+value.Raw)
			return true
		})
		slices.Reverse(list)
		r.body = "{\n\t" + strings.Join(list, ",\n\t") + "\n}"
	case r.read().Format() == values.Form && !strings.Contains(r.body, "%5B%5D") && !strings.Contains(r.body, "[]"): // there the order makes lists
		list = strings.Split(r.body, "&")
		name := func(pair string) string { return strings.Split(pair, "=")[0] }
		slices.SortStableFunc(list, func(a, b string) int { return strings.Compare(name(b), name(a)) })
		r.body = strings.Join(list, "&")
	}
	return r
}
