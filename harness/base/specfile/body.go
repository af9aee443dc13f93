package specfile

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// isBody says whether a field holds the body of a request or an answer.
func isBody(t reflect.Type, field string) bool {
	takesText := t.Kind() == reflect.String || t.Kind() == reflect.Struct && typeOfField(t, "file") != nil
	return takesText && (field == "body" || strings.HasSuffix(field, "_body"))
}

// namesFile recognises {file: order.json}.
func namesFile(n *yaml.Node) bool {
	return n.Kind == yaml.MappingNode && len(n.Content) == 2 && n.Content[0].Value == "file"
}

// bodyText is a text as it was typed, or a mapping or list as JSON.
func bodyText(n *yaml.Node) string {
	if n.Kind == yaml.ScalarNode {
		return n.Value
	}
	return asJSON(n)
}

// jsonNumber is a number as JSON spells it, or the placeholder for one.
var jsonNumber = regexp.MustCompile(`^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|\{\{ *number(?::[^{}]*)? *\}\})$`)

// asJSON keeps the order of members and the digits of numbers.
func asJSON(n *yaml.Node) string {
	var parts []string
	switch {
	case n.Kind == yaml.MappingNode:
		for key, value := range entries(n) {
			parts = append(parts, asJSON(key)+": "+asJSON(value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			parts = append(parts, asJSON(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case isNull(n):
		return "null"
	case n.Tag == "!!bool":
		return strings.ToLower(n.Value)
	case n.Style == 0 && jsonNumber.MatchString(n.Value):
		return n.Value
	}
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(n.Value) // a string never fails
	return strings.TrimSpace(quoted.String())
}
