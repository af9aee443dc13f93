package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// maxDepth bounds the nesting of schemas, which may contain themselves.
const maxDepth = 12

// maxMembers bounds the size of a generated body.
const maxMembers = 5000

var jsonType = regexp.MustCompile(`^(?:application/json|\*/\*)(?:;|$)`)

// readBody takes the example of the operation's body, or makes one from its schema.
func (o *Operation) readBody(body *openapi3.RequestBodyRef) error {
	if body == nil || body.Value == nil || len(body.Value.Content) == 0 {
		return nil
	}
	types := slices.Sorted(maps.Keys(body.Value.Content))
	i := slices.IndexFunc(types, jsonType.MatchString)
	if i < 0 {
		o.Notes = append(o.Notes, fmt.Sprintf("request.headers: the document asks for %s; write the Content-Type and the body by hand", types[0]))
		return nil
	}
	media := cmp.Or(body.Value.Content["application/json"], body.Value.Content[types[i]])
	m := generator{within: map[*openapi3.Schema]int{}}
	if key, s := keyOf(media.Schema, 0); key != "" && o.KeyIn == "" && o.prefers(key) {
		o.Header, o.KeyIn, o.KeyName, m.key = "", "body", key, key
		if !fits(s, sampleUUID) {
			o.Notes = append(o.Notes, fmt.Sprintf("key.format: a UUID does not fit %s; try opaque", key))
		}
	}
	if example := exampleOf(media); example != nil {
		o.Notes = append(o.Notes, "request.body: it is the document's example; put {{unique}} into a field that the service stores, if it has one that must differ")
		o.Body = encodeJSON(example)
		return nil
	}
	o.Body = m.value(media.Schema, "", 0)
	o.Notes = append(o.Notes, m.notes...)
	if !m.unique {
		o.Notes = append(o.Notes, "request.body: no field of it takes {{unique}}, so that evidence has to name the key")
	}
	return m.err
}

// exampleOf is the first example of a body; nil for none.
func exampleOf(media *openapi3.MediaType) any {
	example := media.Example
	for _, name := range slices.Sorted(maps.Keys(media.Examples)) {
		if value := media.Examples[name].Value; example == nil && value != nil {
			example = value.Value
		}
	}
	return example
}

// keyOf finds the member that holds the key, in the body itself or in an object directly in it.
func keyOf(ref *openapi3.SchemaRef, depth int) (path string, schema *openapi3.Schema) {
	if ref == nil || ref.Value == nil || depth > 1 {
		return "", nil
	}
	properties := merged(ref.Value).Properties
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		s := merged(properties[name].Value)
		if inner, innerSchema := keyOf(properties[name], depth+1); inner != "" && !s.ReadOnly {
			name, s = name+"."+inner, innerSchema
		} else if !keyMember.MatchString(name) || s.ReadOnly || !s.Type.Permits("string") {
			continue
		}
		if path == "" || saysKey(name) && (!saysKey(path) || !strings.Contains(name, ".")) {
			path, schema = name, s
		}
	}
	return path, schema
}

func encodeJSON(v any) string {
	data, err := json.Marshal(v)
	if err != nil { // YAML allows keys that JSON does not
		return "{}"
	}
	return string(data)
}

// generator makes a value of a schema, as JSON with placeholders.
type generator struct {
	unique bool                     // a field has taken {{unique}}
	within map[*openapi3.Schema]int // how many values around the current one have the schema, which may contain itself
	key    string                   // path of the member that holds the key
	values int
	notes  []string
	err    error
}

// value makes the value at a path, such as payment.amount.
func (m *generator) value(ref *openapi3.SchemaRef, path string, depth int) string {
	if m.values++; m.values > maxMembers {
		m.err = fmt.Errorf("its body would have more than the limit of %d values; add an example to the document", maxMembers)
		return "null"
	}
	if path != "" && path == m.key {
		return `"{{key}}"`
	}
	if depth > maxDepth || ref == nil || ref.Value == nil || m.within[ref.Value] > 1 {
		return "null"
	}
	m.within[ref.Value]++
	defer func() { m.within[ref.Value]-- }()
	s := merged(ref.Value)
	if why := s.Extensions[brokenMark]; why != nil {
		m.err = fmt.Errorf("%s: %v", cmp.Or(path, "body"), why)
	}
	for _, v := range append([]any{s.Example, s.Const, s.Default}, s.Examples...) {
		if v != nil {
			return encodeJSON(v)
		}
	}
	if len(s.Enum) > 0 {
		return choice(s.Enum)
	}
	if alternatives := slices.Concat(s.OneOf, s.AnyOf); len(alternatives) > 0 {
		return m.value(alternatives[0], path, depth+1)
	}
	kinds := s.Type.Slice() // 3.1 has several, such as [string, "null"]
	switch {
	case len(kinds) == 0 && len(s.Properties) > 0, len(kinds) > 0 && kinds[0] == "object":
		// The required members, or all if none is required.
		var members []string
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			property, inner := merged(s.Properties[name].Value), strings.TrimPrefix(path+"."+name, ".")
			needed := slices.Contains(s.Required, name) || strings.HasPrefix(m.key+".", inner+".")
			if property.ReadOnly || !needed && (len(s.Required) > 0 || property.Extensions[brokenMark] != nil) {
				continue
			}
			members = append(members, encodeJSON(name)+": "+m.value(s.Properties[name], inner, depth+1))
		}
		return "{" + strings.Join(members, ", ") + "}"
	case len(kinds) == 0:
		return m.text(s, path)
	}
	switch kinds[0] {
	case "array":
		return "[" + m.value(s.Items, path, depth+1) + "]"
	case "integer":
		low, high := 1, 9
		if s.Min != nil && *s.Min >= 0 && *s.Min < 1e8 {
			low = int(math.Ceil(*s.Min))
			high = low + 8
		}
		if s.Max != nil && *s.Max >= float64(low) {
			high = int(min(float64(high), *s.Max))
		}
		if s.VisitJSON(float64(low)) != nil || s.VisitJSON(float64(high)) != nil || s.MultipleOf != nil {
			return m.number(s, path)
		}
		return fmt.Sprintf("{{number:%d-%d}}", low, high)
	case "number":
		return m.number(s, path)
	case "boolean":
		return "true"
	}
	return m.text(s, path)
}

// number returns a constant within the bounds of a schema.
func (m *generator) number(s *openapi3.Schema, path string) string {
	candidates := []float64{1.5, 1}
	for _, bound := range []*float64{s.MultipleOf, s.Min, s.Max} {
		if bound != nil {
			candidates = append(candidates, *bound, *bound+1, *bound/2)
		}
	}
	if i := slices.IndexFunc(candidates, func(n float64) bool { return s.VisitJSON(n) == nil }); i >= 0 {
		return encodeJSON(candidates[i])
	}
	m.notes = append(m.notes, fmt.Sprintf("request.body: %q is outside its bounds; write a value", path))
	return "1"
}

// merged is a schema together with what its parts (allOf) say.
func merged(s *openapi3.Schema) *openapi3.Schema {
	out := *cmp.Or(s, &openapi3.Schema{})
	parts := []*openapi3.Schema{cmp.Or(s, &openapi3.Schema{})}
	out.Properties, out.Required, out.Extensions = openapi3.Schemas{}, nil, object{}
	for i := 0; i < len(parts); i++ {
		p := parts[i]
		maps.Copy(out.Properties, p.Properties)
		maps.Copy(out.Extensions, p.Extensions)
		out.Required = append(out.Required, p.Required...)
		out.Type, out.Items = cmp.Or(out.Type, p.Type), cmp.Or(out.Items, p.Items)
		out.Format, out.Pattern = cmp.Or(out.Format, p.Format), cmp.Or(out.Pattern, p.Pattern)
		out.MinLength, out.MaxLength = max(out.MinLength, p.MinLength), cmp.Or(out.MaxLength, p.MaxLength)
		out.Min, out.Max = cmp.Or(out.Min, p.Min), cmp.Or(out.Max, p.Max)
		if out.Enum == nil {
			out.Enum = p.Enum
		}
		for _, ref := range p.AllOf {
			if ref.Value != nil && !slices.Contains(parts, ref.Value) {
				parts = append(parts, ref.Value)
			}
		}
	}
	out.AllOf, out.Not, out.If = nil, nil, nil // they may form circles
	return &out
}

// choice lets the placeholder choose among texts, and takes the first of other values.
func choice(values []any) string {
	var words []string
	for _, v := range values {
		word, ok := v.(string)
		if !ok || strings.ContainsAny(word, "|{}\"\\") {
			return encodeJSON(values[0])
		}
		words = append(words, word)
	}
	return `"{{choice:` + strings.Join(words, "|") + `}}"`
}

var freeText = regexp.MustCompile(`(?i)ref|note|comment|description|external|memo|title|name|^id$|_id$`)

const sampleUUID = "6b7dcab3-9eec-40b5-ad81-105ad1026a72"

var formats = map[string]string{
	"date-time": "{{timestamp}}", "date": "2026-01-01", "email": "{{unique}}@example.org", "uuid": sampleUUID,
	"uri": "https://example.org/", "url": "https://example.org/",
}

// text returns a text that fits the format, the length and the pattern. The first field that can hold any text gets {{unique}}.
func (m *generator) text(s *openapi3.Schema, path string) string {
	text := cmp.Or(formats[s.Format], "text")
	if formats[s.Format] == "" && !m.unique && freeText.MatchString(path[strings.LastIndex(path, ".")+1:]) {
		text = "{{unique}}"
	}
	sent := func(unique string) string {
		return strings.NewReplacer("{{unique}}", unique, "{{timestamp}}", "2026-01-01T00:00:00Z").Replace(text)
	}
	if fits(s, sent("012345678901"), sent("abcdefabcdef")) {
		m.unique = m.unique || strings.Contains(text, "{{unique}}")
		return encodeJSON(text)
	}
	if fitting, found := fittingText(s); found {
		return encodeJSON(fitting)
	}
	m.notes = append(m.notes, fmt.Sprintf("request.body: %q may not fit its length or its pattern %#q; write a value", path, s.Pattern))
	return encodeJSON(text)
}
