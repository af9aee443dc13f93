package openapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// maxDepth bounds the nesting of schemas, which may contain themselves.
const maxDepth = 12

// body returns the example of the operation's body, or makes one from its schema.
func (p place) body(o *Operation) string {
	if p.RequestBody == nil || p.RequestBody.Value == nil || len(p.RequestBody.Value.Content) == 0 {
		return ""
	}
	content := p.RequestBody.Value.Content
	media := content["application/json"]
	if media == nil {
		o.Notes = append(o.Notes, fmt.Sprintf("request.headers: the document asks for %s; write the Content-Type and the body by hand", slices.Min(slices.Collect(maps.Keys(content)))))
		return ""
	}
	example := media.Example
	for _, name := range slices.Sorted(maps.Keys(media.Examples)) {
		if value := media.Examples[name].Value; example == nil && value != nil {
			example = value.Value
		}
	}
	if example != nil {
		o.Notes = append(o.Notes, "request.body: it is the document's example; put {{unique}} into a field that the service stores, if it has one that must differ")
		return encodeJSON(example)
	}
	m := generator{within: map[*openapi3.Schema]int{}}
	text := m.value(media.Schema, "", 0)
	if !m.unique {
		o.Notes = append(o.Notes, "request.body: no field of it takes {{unique}}, so that evidence has to name the key")
	}
	return text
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
}

func (m *generator) value(ref *openapi3.SchemaRef, name string, depth int) string {
	if depth > maxDepth || ref == nil || ref.Value == nil || m.within[ref.Value] > 1 {
		return "null"
	}
	s := ref.Value
	m.within[s]++
	defer func() { m.within[s]-- }()
	for _, v := range []any{s.Example, s.Const, s.Default} {
		if v != nil {
			return encodeJSON(v)
		}
	}
	if len(s.Enum) > 0 {
		return choice(s.Enum)
	}
	if alternatives := slices.Concat(s.OneOf, s.AnyOf); len(alternatives) > 0 {
		return m.value(alternatives[0], name, depth+1)
	}
	kinds := s.Type.Slice() // 3.1 has several, such as [string, "null"]
	switch {
	case len(kinds) == 0 && (s.Properties != nil || s.AllOf != nil), len(kinds) > 0 && kinds[0] == "object":
		// The required members, or all if none is required.
		properties, required := openapi3.Schemas{}, []string{}
		addFields(s, properties, &required, 0)
		var members []string
		for _, name := range slices.Sorted(maps.Keys(properties)) {
			property := properties[name]
			if property.Value != nil && property.Value.ReadOnly || len(required) > 0 && !slices.Contains(required, name) {
				continue
			}
			members = append(members, strconv.Quote(name)+": "+m.value(property, name, depth+1))
		}
		return "{" + strings.Join(members, ", ") + "}"
	case len(kinds) == 0:
		return m.text(s, name)
	}
	switch kinds[0] {
	case "array":
		return "[" + m.value(s.Items, name, depth+1) + "]"
	case "integer":
		low, high := 1, 9
		if s.Min != nil && *s.Min >= 0 && *s.Min < 1e8 {
			low = int(math.Ceil(*s.Min))
			high = low + 8
		}
		if s.Max != nil && *s.Max >= float64(low) {
			high = int(min(float64(high), *s.Max))
		}
		return fmt.Sprintf("{{number:%d-%d}}", low, high)
	case "number":
		return "1.5"
	case "boolean":
		return "true"
	}
	return m.text(s, name)
}

// addFields adds the properties of a schema and of its parts (allOf).
func addFields(s *openapi3.Schema, properties openapi3.Schemas, required *[]string, depth int) {
	maps.Copy(properties, s.Properties)
	*required = append(*required, s.Required...)
	for _, part := range s.AllOf {
		if depth < maxDepth && part.Value != nil {
			addFields(part.Value, properties, required, depth+1)
		}
	}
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

// text returns a text that fits the format. The first field that can hold any text gets {{unique}}.
func (m *generator) text(s *openapi3.Schema, name string) string {
	switch s.Format {
	case "date-time":
		return `"{{timestamp}}"`
	case "date":
		return `"2026-01-01"`
	case "email":
		m.unique = true
		return `"{{unique}}@example.org"`
	case "uuid":
		return `"6b7dcab3-9eec-40b5-ad81-105ad1026a72"`
	case "uri", "url":
		return `"https://example.org/"`
	}
	if s.MaxLength != nil && *s.MaxLength < 12 || s.Pattern != "" {
		return `"a"`
	}
	if !m.unique && freeText.MatchString(name) {
		m.unique = true
		return `"{{unique}}"`
	}
	return `"text"`
}
