package specfile

import (
	"encoding"
	"errors"
	"reflect"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// fitter rewrites a resolved tree, so that the library decodes each value as its author meant it. It refuses a value
// that does not fit its field.
type fitter struct {
	strict bool                                     // an unknown field is an error
	expand func(field, text string) (string, error) // may be nil
}

var (
	anyType   = reflect.TypeFor[any]()
	textsType = reflect.TypeFor[[]string]()
)

// fit fits a node to a type. field is the name of the closest struct field, which decides about short forms.
func (f fitter) fit(n *yaml.Node, t reflect.Type, path, field string) (_ *yaml.Node, err error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isScalar := n.Kind == yaml.ScalarNode
	switch {
	case isNull(n) && t.Kind() == reflect.String && strings.HasSuffix(path, "]"): // the library would drop the item
		return textNode(n, ""), nil
	case isNull(n):
		return n, nil
	case t == textsType && (field == "command" || field == "commands"):
		f.expand = nil // ${PORT} is for the command's shell
		if isScalar {
			n = listNode(n, commandWords(n.Value)...)
		}
	case t == textsType && (field == "url" || field == "data") && isScalar:
		n = listNode(n, n.Value)
	case isBody(t, field) && !(t.Kind() == reflect.Struct && namesFile(n)):
		if n, err = f.fit(n, anyType, path, ""); err != nil {
			return nil, err
		}
		return textNode(n, bodyText(n)), nil
	}
	switch kind := t.Kind(); {
	case n.Kind == yaml.ScalarNode:
		return f.scalar(n, t, path)
	case n.Kind == yaml.MappingNode && (kind == reflect.Struct || kind == reflect.Map || kind == reflect.Interface):
		return n, f.fitEntries(n, t, path, field)
	case n.Kind == yaml.MappingNode || kind != reflect.Slice && kind != reflect.Interface:
		return nil, wrongKind(n, t, path)
	}
	for i, item := range n.Content {
		if n.Content[i], err = f.fit(item, elementOf(t), itemPath(path, i), field); err != nil {
			return nil, err
		}
	}
	return n, nil
}

func (f fitter) fitEntries(n *yaml.Node, t reflect.Type, path, field string) (err error) {
	for i := 0; i < len(n.Content); i += 2 {
		key, inner := n.Content[i], elementOf(t)
		if t.Kind() == reflect.Struct {
			field, inner = key.Value, typeOfField(t, key.Value)
		}
		if inner == nil && f.strict {
			return unknownField(key, t, path)
		}
		if inner == nil {
			continue
		}
		if n.Content[i+1], err = f.fit(n.Content[i+1], inner, fieldPath(path, key.Value), field); err != nil {
			return err
		}
	}
	return nil
}

func elementOf(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Map || t.Kind() == reflect.Slice {
		return t.Elem()
	}
	return anyType
}

var (
	leadingZeros = regexp.MustCompile(`^0+(\d+)$`)
	notWhole     = regexp.MustCompile(`^[-+]?\d*\.(\d*[1-9]\d*|000)$`) // 1.000 is a thousand in many countries
)

func (f fitter) scalar(n *yaml.Node, t reflect.Type, path string) (_ *yaml.Node, err error) {
	text := n.Value
	if f.expand != nil {
		if text, err = f.expand(path, text); err != nil {
			return nil, errorAt(n, "%s: %v", path, err)
		}
	}
	value := reflect.New(t)
	if own, is := value.Interface().(encoding.TextUnmarshaler); is {
		if err := own.UnmarshalText([]byte(text)); err != nil {
			return nil, errorAt(n, "%s: %v", path, err)
		}
		return textNode(n, text), nil
	}
	isNumber := value.Elem().CanInt() || value.Elem().CanUint() || value.Elem().CanFloat()
	switch {
	case t.PkgPath() == "" && strings.Contains(t.Name(), "int") && notWhole.MatchString(text):
		return nil, errorAt(n, "%s: %s has a decimal point; write a whole number", path, text)
	case isNumber || t.Kind() == reflect.Bool: // also in quotes, which a variable may need
		n = &yaml.Node{Kind: yaml.ScalarNode, Value: leadingZeros.ReplaceAllString(text, "$1"), Line: n.Line, Column: n.Column}
	case t != anyType || text != n.Value:
		n = textNode(n, text)
	}
	if _, misfits := errors.AsType[*yaml.LoadErrors](n.Decode(value.Interface())); misfits {
		return nil, wrongKind(n, t, path)
	}
	return n, nil
}
