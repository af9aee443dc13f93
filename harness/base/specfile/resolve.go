package specfile

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// resolveDocument copies a document into a tree of mappings, lists and scalars alone. Keys are texts, and the path of a
// node is its field, such as url[0]. Top-level fields that begin with x- only hold anchors, and are left out.
func resolveDocument(body ast.Node) (ast.Node, error) {
	r := resolver{anchors: map[string]ast.Node{}}
	root, err := r.resolve(body, "", 0)
	if m, is := root.(*ast.MappingNode); is {
		m.Values = slices.DeleteFunc(m.Values, func(e *ast.MappingValueNode) bool { return strings.HasPrefix(textOf(e.Key), "x-") })
	}
	return root, err
}

type resolver struct {
	anchors map[string]ast.Node
	size    int
}

func (r *resolver) resolve(n ast.Node, path string, depth int) (out ast.Node, err error) {
	t := n.GetToken()
	if r.size += nodeSize + len(path) + len(t.Value); r.size > maxResolved {
		return nil, errorAt(t, "with its aliases the file is larger than the limit of %d MiB; repeat less", maxResolved>>20)
	}
	if depth > maxDepth {
		return nil, tooDeep(t)
	}
	switch n := n.(type) {
	case *ast.AnchorNode:
		out, err = r.resolve(n.Value, path, depth)
		r.anchors[textOf(n.Name)] = out
	case *ast.AliasNode:
		anchored := r.anchors[textOf(n.Value)]
		if anchored == nil {
			return nil, errorAt(t, "this alias has no anchor above it; add one with &, or put a text that begins with * in quotes")
		}
		out, err = r.resolve(anchored, path, depth)
	case *ast.TagNode:
		out, err = r.tagged(n, path, depth)
	case *ast.MappingKeyNode:
		out, err = r.resolve(n.Value, path, depth)
	case *ast.MappingValueNode:
		out, err = r.mapping(ast.Mapping(t, false, n), path, depth)
	case *ast.MappingNode:
		out, err = r.mapping(n, path, depth)
	case *ast.SequenceNode:
		list := ast.Sequence(t, n.IsFlowStyle)
		for i, item := range n.Values {
			if item, err = r.resolve(item, fmt.Sprintf("%s[%d]", path, i), depth+1); err != nil {
				return nil, err
			}
			list.Values = append(list.Values, item)
		}
		out = list
	case *ast.LiteralNode:
		out = textNode(n, n.Value.Value)
	default:
		out = scalar(t)
	}
	if err != nil {
		return nil, err
	}
	out.SetPath(path)
	return out, nil
}

// tagged refuses the tags of other programs, such as !include, which the library would drop.
func (r *resolver) tagged(n *ast.TagNode, path string, depth int) (ast.Node, error) {
	tag := textOf(n)
	if _, standard := token.ReservedTagKeywordMap[token.ReservedTagKeyword(tag)]; !standard {
		return nil, errorAt(n.Start, "YAML tags are not supported; put a text that begins with ! in quotes")
	}
	value, err := r.resolve(n.Value, path, depth)
	switch {
	case err != nil || !isScalar(value):
	case tag == string(token.StringTag):
		return textNode(value, textOf(value)), nil
	case tag == string(token.BinaryTag):
		data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(textOf(value)), ""))
		if err != nil {
			return nil, errorAt(n.Start, "!!binary: %v", err)
		}
		return textNode(value, string(data)), nil
	}
	return value, err
}

// mapping applies merge keys: a mapping's own keys win, then those of the first mapping that is merged.
func (r *resolver) mapping(n *ast.MappingNode, path string, depth int) (ast.Node, error) {
	out, has := ast.Mapping(n.Start, n.IsFlowStyle), map[string]bool{}
	var merged []*ast.MappingValueNode
	for _, entry := range n.Values {
		if entry.Key.IsMergeKey() {
			entries, err := r.merge(entry, path, depth)
			if err != nil {
				return nil, err
			}
			merged = append(merged, entries...)
			continue
		}
		key, err := r.resolve(entry.Key, path, depth)
		if err != nil {
			return nil, err
		}
		name := textOf(key)
		if _, is := key.(ast.ScalarNode); !is || strings.Contains(name, "\n") {
			return nil, errorAt(key.GetToken(), "a key must be a text of one line; check the quotes and the indentation")
		}
		key.SetPath(strings.TrimPrefix(path+"."+name, "."))
		value, err := r.resolve(entry.Value, key.GetPath(), depth+1)
		if err != nil {
			return nil, err
		}
		out.Values, has[name] = append(out.Values, ast.MappingValue(entry.Start, textNode(key, name), value)), true
	}
	for _, entry := range merged {
		if name := textOf(entry.Key); !has[name] {
			out.Values, has[name] = append(out.Values, entry), true
		}
	}
	return out, nil
}

// merge returns the entries of the mappings behind a merge key.
func (r *resolver) merge(entry *ast.MappingValueNode, path string, depth int) (entries []*ast.MappingValueNode, err error) {
	sources := []ast.Node{entry.Value}
	if list, is := entry.Value.(*ast.SequenceNode); is {
		sources = list.Values
	}
	for _, source := range sources {
		if source, err = r.resolve(source, path, depth); err != nil {
			return nil, err
		}
		m, is := source.(*ast.MappingNode)
		if !is {
			return nil, errorAt(entry.Key.GetToken(), "<< merges mappings only; write <<: *name, where &name marks a mapping")
		}
		entries = append(entries, m.Values...)
	}
	return entries, nil
}

// scalar makes the node of a token.
func scalar(t *token.Token) ast.Node {
	switch t.Type {
	case token.NullType, token.ImplicitNullType:
		return ast.Null(t)
	case token.BoolType:
		return ast.Bool(t)
	case token.IntegerType, token.BinaryIntegerType, token.OctetIntegerType, token.HexIntegerType:
		return ast.Integer(t)
	case token.FloatType:
		return ast.Float(t)
	}
	return ast.String(t)
}

// isScalar says whether a node is a single value other than null.
func isScalar(n ast.Node) bool {
	_, is := n.(ast.ScalarNode)
	return is && n.Type() != ast.NullType
}

// textOf is a scalar as it was typed, without its quotes.
func textOf(n ast.Node) string { return n.GetToken().Value }

// textNode is a quoted text in the place of a node.
func textNode(at ast.Node, text string) *ast.StringNode {
	n := ast.String(token.DoubleQuote(text, strconv.Quote(text), at.GetToken().Position))
	n.SetPath(at.GetPath())
	return n
}
