package specfile

import (
	"fmt"
	"iter"
	"strings"

	"go.yaml.in/yaml/v4"
)

// entries yields the keys and values of a mapping.
func entries(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(key, value *yaml.Node) bool) {
		for i := 0; i+1 < len(n.Content) && yield(n.Content[i], n.Content[i+1]); i += 2 {
		}
	}
}

// fieldPath and itemPath name a field as errors do, such as start.command[0].
func fieldPath(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

func itemPath(path string, i int) string { return fmt.Sprintf("%s[%d]", path, i) }

// walk visits each value of a resolved tree with its path.
func walk(n *yaml.Node, path string, visit func(n *yaml.Node, path string)) {
	visit(n, path)
	if n.Kind == yaml.MappingNode {
		for key, value := range entries(n) {
			walk(value, fieldPath(path, key.Value), visit)
		}
		return
	}
	for i, item := range n.Content {
		walk(item, itemPath(path, i), visit)
	}
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// textNode is a quoted text in the place of a node.
func textNode(at *yaml.Node, text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Tag: "!!str", Value: text, Line: at.Line, Column: at.Column}
}

// listNode is a list of texts in the place of a node.
func listNode(at *yaml.Node, texts ...string) *yaml.Node {
	list := &yaml.Node{Kind: yaml.SequenceNode, Line: at.Line, Column: at.Column}
	for _, text := range texts {
		list.Content = append(list.Content, textNode(at, text))
	}
	return list
}

// errorAt is an error with the place of a node.
func errorAt(n *yaml.Node, format string, args ...any) error {
	return &yaml.LoadError{Message: fmt.Sprintf(format, args...), Mark: yaml.Mark{Line: n.Line, Column: n.Column}}
}

// Line writes a value as YAML in one line, without its line feed. With quoted, each text has double quotes, as in JSON.
func Line(v any, quoted bool) (string, error) {
	var root yaml.Node
	if err := root.Encode(v); err != nil {
		return "", err
	}
	var restyle func(*yaml.Node)
	restyle = func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode {
			n.Style = yaml.FlowStyle
		} else if n.Tag == "!!str" && quoted || strings.Contains(n.Value, "\n") {
			n.Style = yaml.DoubleQuotedStyle
		}
		for _, inner := range n.Content {
			restyle(inner)
		}
	}
	restyle(&root)
	text, err := yaml.Dump(&root, yaml.WithLineWidth(-1))
	return strings.TrimSuffix(string(text), "\n"), err
}
