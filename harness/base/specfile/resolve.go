package specfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// The limits that idemstorm help files states.
const (
	maxValues = 20_000 // keys and values of one list or mapping
	maxDepth  = 64
	maxPath   = 1000 // bytes of all keys above a value

	maxResolved = 4 << 20 // bytes that a file may stand for by its aliases
	nodeSize    = 100     // counted for each value beside its text
)

const noAnchor = "this alias has no anchor above it; add one with &, or put a text that begins with * in quotes"

func checkDepth(depth int) error {
	if depth > maxDepth {
		return fmt.Errorf("nested deeper than the limit of %d levels; check the brackets and the indentation", maxDepth)
	}
	return nil
}

// resolveDocument copies a document into a tree without aliases and merge keys, in which each key is a text. Top-level
// fields that begin with x- only hold anchors, and are left out. body may be nil.
func resolveDocument(body *yaml.Node) (*yaml.Node, error) {
	if body == nil {
		return nil, nil
	}
	root, err := new(resolver).resolve(body, "")
	if err != nil {
		return nil, err
	}
	if root.Kind != yaml.MappingNode {
		return root, nil
	}
	var kept []*yaml.Node
	for key, value := range entries(root) {
		if !strings.HasPrefix(key.Value, "x-") {
			kept = append(kept, key, value)
		}
	}
	root.Content = kept
	return root, nil
}

type resolver struct {
	above []*yaml.Node // the lists and mappings around the current node
	size  int
}

func (r *resolver) resolve(n *yaml.Node, path string) (*yaml.Node, error) {
	r.size += nodeSize + len(path) + len(n.Value)
	switch tooDeep := checkDepth(len(r.above)); {
	case tooDeep != nil:
		return nil, errorAt(n, "%v", tooDeep)
	case len(n.Content) > maxValues:
		return nil, errorAt(n, "more than the limit of %d keys and values; move long bodies into files", maxValues)
	case len(path) > maxPath:
		return nil, errorAt(n, "the keys above this value are longer than the limit of %d bytes; put a text with a colon in quotes", maxPath)
	case r.size > maxResolved:
		return nil, errorAt(n, "with its aliases the file is larger than the limit of %d MiB; repeat less", maxResolved>>20)
	case n.Kind == yaml.AliasNode && slices.Contains(r.above, n.Alias):
		return nil, errorAt(n, noAnchor)
	case n.Kind == yaml.AliasNode:
		return r.resolve(n.Alias, path)
	case !strings.HasPrefix(n.ShortTag(), "!!"): // the library would drop the tag of another program, such as !include
		return nil, errorAt(n, "YAML tags are not supported; put a text that begins with ! in quotes")
	case n.Kind == yaml.ScalarNode:
		return resolveScalar(n)
	}
	r.above = append(r.above, n)
	defer func() { r.above = r.above[:len(r.above)-1] }()
	out := &yaml.Node{Kind: n.Kind, Line: n.Line, Column: n.Column}
	if n.Kind == yaml.MappingNode {
		return out, r.addEntries(out, n, path)
	}
	for i, item := range n.Content {
		item, err := r.resolve(item, itemPath(path, i))
		if err != nil {
			return nil, err
		}
		out.Content = append(out.Content, item)
	}
	return out, nil
}

// pasted matches what word processors and web pages put in the place of YAML's spaces and quotes.
var pasted = regexp.MustCompile(`^[“„‘]|(?:^-?|:)[\x{A0}\x{200B}\x{FEFF}]|[\x{A0}\x{200B}\x{FEFF}]$`)

// resolveScalar refuses characters that look right in an editor, and would change a value.
func resolveScalar(n *yaml.Node) (*yaml.Node, error) {
	out := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.ShortTag(), Value: unmasked(n), Line: n.Line, Column: n.Column}
	switch {
	case strings.Contains(n.Value, notUTF8):
		return nil, errorAt(n, "this text is not UTF-8; save the file as UTF-8")
	case n.Style == 0 && pasted.MatchString(n.Value):
		return nil, errorAt(n, "%+q is a typographic quote or an invisible space; type a plain one, or put the text in plain quotes",
			strings.TrimLeft(pasted.FindString(n.Value), "-:"))
	case out.Tag == "!!binary":
		var text string
		if err := out.Decode(&text); err != nil {
			return nil, errorAt(n, "!!binary: this is not base64")
		}
		return textNode(n, text), nil
	case out.Tag == "!!timestamp":
		return textNode(n, out.Value), nil
	}
	return out, nil
}

// addEntries applies merge keys: a mapping's own keys win, then those of the first mapping that is merged.
func (r *resolver) addEntries(out, n *yaml.Node, path string) error {
	has := map[string]*yaml.Node{}
	var merged []*yaml.Node
	for key, value := range entries(n) {
		if key.ShortTag() == "!!merge" {
			sources, err := r.mergedBy(key, value, path)
			if err != nil {
				return err
			}
			merged = append(merged, sources...)
			continue
		}
		if n.Style&yaml.FlowStyle != 0 {
			key, value = withoutSpace(key, value)
		}
		key, err := r.resolve(key, path)
		switch {
		case err != nil:
			return err
		case key.Kind != yaml.ScalarNode || strings.Contains(key.Value, "\n"):
			return errorAt(key, "a key must be a text of one line; check the quotes and the indentation")
		case has[key.Value] != nil:
			return errorAt(key, "mapping key %q already defined in line %d; keep one of them", key.Value, has[key.Value].Line)
		}
		if value, err = r.resolve(value, fieldPath(path, key.Value)); err != nil {
			return err
		}
		out.Content, has[key.Value] = append(out.Content, textNode(key, key.Value), value), key
	}
	for _, source := range merged {
		for key, value := range entries(source) {
			if has[key.Value] == nil {
				out.Content, has[key.Value] = append(out.Content, key, value), key
			}
		}
	}
	return nil
}

// withoutSpace reads {quantity:2} as its author means it. For YAML, that is one key without a value.
func withoutSpace(key, value *yaml.Node) (_, _ *yaml.Node) {
	name, rest, _ := strings.Cut(key.Value, ":")
	if name == "" || rest == "" || key.Style != 0 || !isNull(value) || value.Value != "" {
		return key, value
	}
	return textNode(key, name), &yaml.Node{Kind: yaml.ScalarNode, Value: rest, Line: key.Line, Column: key.Column + len(name) + 1}
}

// mergedBy returns the mappings behind a merge key.
func (r *resolver) mergedBy(key, value *yaml.Node, path string) ([]*yaml.Node, error) {
	value, err := r.resolve(value, path)
	if err != nil {
		return nil, err
	}
	sources := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		sources = value.Content
	}
	if slices.ContainsFunc(sources, func(n *yaml.Node) bool { return n.Kind != yaml.MappingNode }) {
		return nil, errorAt(key, "<< merges mappings only; write <<: *name, where &name marks a mapping")
	}
	return sources, nil
}
