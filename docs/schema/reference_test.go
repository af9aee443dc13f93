package schema

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target"
)

const referenceHead = `# Fields of a target file

[The guide](../guides/target-file.md) has examples, and [how files are read](files.md) has the rules for values.
` + "`go test ./docs/schema -update`" + ` generates this page from [the JSON schema](../schema/target.json).
`

func TestTheSchemasAndTheFieldReferenceAgree(t *testing.T) {
	const page = "../reference/target-reference.md"
	g := &generator{source: readSource(t), yaml: true}
	var root shape
	if err := json.Unmarshal(encode(t, g.root(Target, "", reflect.TypeFor[target.Target]())), &root); err != nil {
		t.Fatal(err)
	}
	want := referenceOf(root)
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(page)
	if diff := cmp.Diff(want, string(got)); err != nil || diff != "" {
		t.Errorf("%s is outdated; go test ./docs/schema -update writes it (%v):\n%s", page, err, diff)
	}
}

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

const rowLink = "[Row](#row)"

func referenceOf(root shape) string {
	r := reference{root.Defs, map[string]bool{}, []section{{"Top level", root}}}
	var page strings.Builder
	page.WriteString(referenceHead)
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
			fmt.Fprintf(&page, "| `%s` | %s | %s |\n", name, value, markdownText.Replace(field.Description))
		}
		if situations != nil {
			fmt.Fprintf(&page, "| %s | %s | what the service does in [that situation](profiles.md#rows) |\n", strings.Join(situations, ", "), rowLink)
		}
	}
	return page.String()
}

var (
	markdownText = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`)
	typeWords    = map[string]string{
		"string": "text", "integer": "whole number", "number": "number", "boolean": "true or false", "array": "list", "object": "mapping",
	}
)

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
		return fmt.Sprintf("[%s](#%s)", title, strings.ToLower(title))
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
