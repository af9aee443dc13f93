package specfile

import (
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// fitter rewrites a resolved tree, so that the library decodes each value as its author meant it.
type fitter struct {
	expand func(field, text string) (string, error) // may be nil
}

var (
	anyType   = reflect.TypeFor[any]()
	textsType = reflect.TypeFor[[]string]()
)

// fit fits a node to a type. field is the name of the closest struct field, which decides about short forms.
func (f fitter) fit(n ast.Node, t reflect.Type, field string) (_ ast.Node, err error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == textsType && (field == "command" || field == "commands"):
		f.expand = nil // ${PORT} is for the command's shell
		if isScalar(n) {
			n = listNode(n, commandWords(textOf(n))...)
		}
	case t == textsType && (field == "url" || field == "data") && isScalar(n):
		n = listNode(n, textOf(n))
	case isBody(t, field) && n.Type() != ast.NullType && !namesFile(n):
		if n, err = f.fit(n, anyType, ""); err != nil {
			return nil, err
		}
		return textNode(n, bodyText(n)), nil
	}
	switch n := n.(type) {
	case *ast.MappingNode:
		for _, entry := range n.Values {
			inner, name := elementOf(t), field
			if t.Kind() == reflect.Struct {
				name = textOf(entry.Key)
				if inner = typeAt(t, name); inner == nil {
					continue // the library reports it
				}
			}
			if entry.Value, err = f.fit(entry.Value, inner, name); err != nil {
				return nil, err
			}
		}
	case *ast.SequenceNode:
		for i, item := range n.Values {
			if n.Values[i], err = f.fit(item, elementOf(t), field); err != nil {
				return nil, err
			}
		}
	case *ast.NullNode:
	default:
		return f.scalar(n, t)
	}
	return n, nil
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

func (f fitter) scalar(n ast.Node, t reflect.Type) (_ ast.Node, err error) {
	text := textOf(n)
	if f.expand != nil {
		if text, err = f.expand(n.GetPath(), text); err != nil {
			return nil, errorAt(n.GetToken(), "%s: %v", n.GetPath(), err)
		}
	}
	switch t.Kind() {
	case reflect.String:
		return textNode(n, text), nil
	case reflect.Int, reflect.Int64, reflect.Uint64, reflect.Float64, reflect.Bool:
		if t.PkgPath() == "" && strings.Contains(t.Name(), "int") && notWhole.MatchString(text) {
			return nil, errorAt(n.GetToken(), "%s: %s has a decimal point; write a whole number", n.GetPath(), text)
		}
		if text = leadingZeros.ReplaceAllString(text, "$1"); text != textOf(n) {
			typed := scalar(token.New(text, text, n.GetToken().Position))
			typed.SetPath(n.GetPath())
			return typed, nil
		}
	}
	if text != textOf(n) {
		return textNode(n, text), nil
	}
	return n, nil
}

// listNode is a list of texts in the place of a node.
func listNode(at ast.Node, texts ...string) ast.Node {
	list := ast.Sequence(at.GetToken(), true)
	list.SetPath(at.GetPath())
	for _, text := range texts {
		list.Values = append(list.Values, textNode(at, text))
	}
	return list
}
