package specfile

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// isBody says whether a field holds the body of a request or an answer.
func isBody(t reflect.Type, field string) bool {
	takesText := t.Kind() == reflect.String || t.Kind() == reflect.Struct && typeAt(t, "file") != nil
	return takesText && (field == "body" || strings.HasSuffix(field, "_body"))
}

// namesFile recognises {file: order.json}.
func namesFile(n ast.Node) bool {
	m, is := n.(*ast.MappingNode)
	return is && len(m.Values) == 1 && textOf(m.Values[0].Key) == "file"
}

// bodyText is a text as it was typed, or a mapping or list as JSON.
func bodyText(n ast.Node) string {
	if isScalar(n) {
		return textOf(n)
	}
	return asJSON(n)
}

// jsonNumber is a number as JSON spells it, or the placeholder for one.
var jsonNumber = regexp.MustCompile(`^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|\{\{ *number(?::[^{}]*)? *\}\})$`)

// asJSON keeps the order of members and the digits of numbers.
func asJSON(n ast.Node) string {
	var parts []string
	switch n := n.(type) {
	case *ast.MappingNode:
		for _, entry := range n.Values {
			parts = append(parts, asJSON(entry.Key)+": "+asJSON(entry.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case *ast.SequenceNode:
		for _, item := range n.Values {
			parts = append(parts, asJSON(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case *ast.NullNode:
		return "null"
	case *ast.BoolNode:
		return strings.ToLower(textOf(n))
	}
	if plain(n.GetToken()) && jsonNumber.MatchString(textOf(n)) {
		return textOf(n)
	}
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(textOf(n)) // a string never fails
	return strings.TrimSpace(quoted.String())
}
