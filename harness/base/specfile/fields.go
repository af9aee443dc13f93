package specfile

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

// This file reads the fields of a struct as the YAML library does, and words the errors about them.

// nameOf is the key of a field; "" if a file cannot set it.
func nameOf(f reflect.StructField) string {
	tag, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
	if tag == "-" || !f.IsExported() {
		return ""
	}
	return cmp.Or(tag, strings.ToLower(f.Name))
}

// typeOfField is nil if the struct has no field with that key.
func typeOfField(t reflect.Type, key string) reflect.Type {
	for f := range t.Fields() {
		if key != "" && nameOf(f) == key {
			return f.Type
		}
	}
	return nil
}

func fieldsOf(t reflect.Type) string {
	var names []string
	for f := range t.Fields() {
		names = append(names, nameOf(f))
	}
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return name == "" }), ", ")
}

func unknownField(key *yaml.Node, t reflect.Type, path string) error {
	if strings.Contains(key.Value, " ") {
		return errorAt(key, "unknown field %q; within braces a comma ends a text: put a text with a comma, such as an SQL query, in quotation marks", key.Value)
	}
	if path != "" {
		path = " in " + path
	}
	return errorAt(key, "unknown field %q%s; what may stand here is %s", key.Value, path, fieldsOf(t))
}

func wrongKind(n *yaml.Node, t reflect.Type, path string) error {
	found := map[yaml.Kind]string{yaml.MappingNode: "a mapping", yaml.SequenceNode: "a list"}[n.Kind]
	if path != "" {
		path += ": "
	}
	shortened := []rune(n.Value)
	return errorAt(n, "%s%s does not fit here; %s", path, cmp.Or(found, strconv.Quote(string(shortened[:min(len(shortened), 200)]))), example(t))
}

// example says what to write into a field of a type.
func example(t reflect.Type) string {
	if own, is := reflect.Zero(t).Interface().(interface{ Example() string }); is {
		return own.Example()
	}
	if t == reflect.TypeFor[time.Duration]() {
		return "write a duration, such as 250ms or 2s"
	}
	switch t.Kind() {
	case reflect.String:
		return "write a text, in quotes if in doubt"
	case reflect.Bool:
		return "write true or false"
	case reflect.Float64:
		return "write a number"
	case reflect.Slice:
		return "write a list, such as [a, b]"
	case reflect.Map:
		return "write a mapping, such as {name: value}"
	case reflect.Struct:
		return "write a mapping of " + fieldsOf(t)
	}
	return "write a whole number"
}
