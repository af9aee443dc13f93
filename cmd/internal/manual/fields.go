package manual

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/docs"
)

// shape is what the reference shows of a JSON schema.
type shape struct {
	Ref                  string           `json:"$ref"`
	Defs                 map[string]shape `json:"$defs"`
	Description          string
	Type                 any
	Enum                 []any
	AnyOf                []shape
	Items                *shape
	Properties           map[string]shape
	AdditionalProperties json.RawMessage
	Required             []string
}

// reference writes a section for each mapping with fields, named by its definition.
type reference struct {
	defs     map[string]shape
	listed   map[string]bool // by definition
	sections []section
}

type section struct {
	title string
	shape
}

const rowLink = "Row"

// fieldTables lists each field of a target file, from its JSON schema.
func fieldTables() string {
	var root shape
	data, _ := docs.Pages.ReadFile("schema/target.json") // it is embedded, and its tests read it
	_ = json.Unmarshal(data, &root)
	r := reference{root.Defs, map[string]bool{}, []section{{"Top level", root}}}
	var page strings.Builder
	for i := 0; i < len(r.sections); i++ {
		s := r.sections[i]
		fmt.Fprintf(&page, "\n## %s\n\n| field | value | meaning |\n|---|---|---|\n", s.title)
		var situations []string // the page of profiles explains them
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			field := s.Properties[name]
			value := r.value(field, "")
			if value == rowLink {
				situations = append(situations, "`"+name+"`")
				continue
			}
			if slices.Contains(s.Required, name) {
				value += "; required"
			}
			fmt.Fprintf(&page, "| `%s` | %s | %s |\n", name, value, field.Description)
		}
		if situations != nil {
			fmt.Fprintf(&page, "| %s | %s | what the service does in that situation (idemstorm help profiles) |\n", strings.Join(situations, ", "), rowLink)
		}
	}
	return page.String()
}

var typeWords = map[string]string{
	"string": "text", "integer": "whole number", "number": "number", "boolean": "true or false", "array": "list", "object": "mapping",
}

// value says what a field may hold. definition is the one that the shape belongs to.
func (r *reference) value(s shape, definition string) string {
	if name, is := strings.CutPrefix(s.Ref, "#/$defs/"); is {
		return r.value(r.defs[name], name)
	}
	if len(s.Properties) > 0 {
		_, title, _ := strings.Cut(definition, ".")
		if !r.listed[definition] {
			r.listed[definition], r.sections = true, append(r.sections, section{title, s})
		}
		return title
	}
	var forms []string
	for _, form := range s.AnyOf {
		forms = append(forms, r.value(form, definition))
	}
	for _, value := range s.Enum {
		if value != "" && value != 0.0 { // these stand for a field that is left out
			forms = append(forms, fmt.Sprintf("`%v`", value))
		}
	}
	types := strings.Fields(strings.Trim(fmt.Sprint(s.Type), "[]"))
	for _, kind := range types {
		var entry shape
		switch {
		case s.Enum != nil:
		case kind == "array" && s.Items != nil:
			forms = append(forms, "list of "+r.value(*s.Items, ""))
		case kind == "object" && json.Unmarshal(s.AdditionalProperties, &entry) == nil:
			forms = append(forms, "by name: "+r.value(entry, ""))
		case types[0] == "string" && (kind == "number" || kind == "boolean"): // read as text
		default:
			forms = append(forms, typeWords[kind])
		}
	}
	return strings.Join(slices.DeleteFunc(forms, func(form string) bool { return form == "" }), " or ")
}
