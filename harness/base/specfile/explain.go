package specfile

import (
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// describe adds to the library's message which field it is about, and which values or fields are allowed there.
func describe(tree ast.Node, at, message string, root reflect.Type) string {
	field, found := "", false
	walk(tree, func(n ast.Node) {
		if placeOf(n) == at {
			field, found = n.GetPath(), true
		}
	})
	if strings.HasPrefix(message, "unknown field") {
		if len(strings.Fields(message)) > 3 { // a name of several words
			return message + "; within braces a comma ends a text: put a text with a comma, such as an SQL query, in quotation marks"
		}
		parent := field[:max(0, strings.LastIndex(field, "."))]
		t := typeAt(root, parent)
		if t == nil || t.Kind() != reflect.Struct || len(fieldsOf(t)) == 0 {
			return message
		}
		if parent != "" {
			message += " in " + parent
		}
		return message + "; what may stand here is " + strings.Join(fieldsOf(t), ", ")
	}
	wanted := typeAt(root, field)
	if wanted == nil || !found || example(wanted) == "" {
		return message
	}
	if what, _, found := strings.Cut(message, " into Go struct field"); found { // without the names of Go's types
		message = strings.NewReplacer("cannot unmarshal ", "this is of the wrong kind: ", "[]interface {}", "a list", "map[string]interface {}", "a mapping",
			"uint64", "a number", "float64", "a number").Replace(what)
	}
	return strings.TrimPrefix(field+": ", ": ") + message + "; " + example(wanted)
}

// example says what to write into a field of a type.
func example(t reflect.Type) string {
	if own, is := reflect.Zero(t).Interface().(interface{ Example() string }); is {
		return own.Example()
	}
	switch t.Kind() {
	case reflect.String:
		return "write a text, in quotes if in doubt"
	case reflect.Bool:
		return "write true or false"
	case reflect.Int, reflect.Int64:
		return "write a whole number"
	case reflect.Slice:
		return "write a list, such as [a, b]"
	case reflect.Map:
		return "write a mapping, such as {name: value}"
	case reflect.Struct:
		return "write a mapping of " + strings.Join(fieldsOf(t), ", ")
	}
	return ""
}

func fieldsOf(t reflect.Type) (names []string) {
	for i := range t.NumField() {
		if name, _, _ := strings.Cut(t.Field(i).Tag.Get("yaml"), ","); name != "" && name != "-" {
			names = append(names, name)
		}
	}
	return names
}

// typeAt follows a path such as "start.command[0]" through a type. It returns nil if the type has no such field.
func typeAt(t reflect.Type, path string) reflect.Type {
	for _, name := range strings.FieldsFunc(path, func(r rune) bool { return r == '.' || r == '[' }) {
		for t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		switch t.Kind() {
		case reflect.Slice, reflect.Map:
			t = t.Elem()
		case reflect.Struct:
			fields := reflect.VisibleFields(t)
			i := slices.IndexFunc(fields, func(f reflect.StructField) bool {
				tag, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
				return tag == name
			})
			if i < 0 {
				return nil
			}
			t = fields[i].Type
		default:
			return nil
		}
	}
	return t
}
