package openapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// object is a mapping of a document.
type object = map[string]any

// The limits that harness/limits.md states.
const (
	maxNesting   = 200
	maxRepeated  = 8 << 20   // bytes that aliases may stand for
	maxJSONMarks = 1_000_000 // see checkMarks
	maxYAMLMarks = 400_000
	valueSize    = 50 // counted for each value beside its text
)

var errNesting = fmt.Errorf("nested deeper than the limit of %d levels; check the brackets, aliases and references", maxNesting)

// parse reads YAML or JSON into plain values, without asking what they mean.
func parse(data []byte) (value any, err error) {
	if err := textfile.OpenAPI.Check(int64(len(data))); err != nil {
		return nil, err
	}
	text, err := textfile.Text(data)
	if err = cmp.Or(err, textfile.CheckUTF8(text)); err != nil {
		return nil, err
	}
	if asJSON := []byte(text); json.Valid(asJSON) {
		if err := checkMarks(text, maxJSONMarks); err != nil {
			return nil, err
		}
		if json.Unmarshal(asJSON, &value) == nil {
			return value, nil
		}
		text = string(asJSON) // so that only one copy was kept meanwhile
	}
	if err := checkMarks(text, maxYAMLMarks); err != nil {
		return nil, err
	}
	return parseYAML(inPieces(text), likelyCause(text))
}

// inPieces is a reader of a text that keeps only what has not been read.
func inPieces(text string) io.Reader {
	var pieces []io.Reader
	for piece := range slices.Chunk([]byte(text), 1<<20) {
		pieces = append(pieces, bytes.NewReader(bytes.Clone(piece)))
	}
	return io.MultiReader(pieces...)
}

// parseYAML adds cause to a syntax error.
func parseYAML(text io.Reader, cause string) (value any, err error) {
	var c converter
	for decoder := yaml.NewDecoder(text); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return value, nil
		case err != nil && strings.Contains(err.Error(), "depth"):
			return nil, errNesting
		case err != nil:
			return nil, fmt.Errorf("this is neither YAML nor JSON: %w%s", err, cause)
		case len(document.Content) == 0 || document.Content[0].ShortTag() == "!!null":
			continue
		case value != nil:
			return nil, fmt.Errorf("line %d: a second YAML document begins here; remove the line ---", document.Line)
		}
		if value, err = c.convert(document.Content[0], 0, false); err != nil {
			return nil, err
		}
	}
}

// checkMarks refuses a document before it is parsed. A parser needs hundreds of bytes for each value, and each value
// follows one of these marks. The colon of a URL is none.
func checkMarks(text string, limit int) error {
	marks := 0
	for _, mark := range []string{",", "[", "{", ": ", ":\n", ":\t", `":`, "':", "- ", "-\n", "-\t", "? ", "?\n", "?\t"} {
		marks += strings.Count(text, mark)
	}
	for _, twice := range []string{`": `, "': ", "\":\n", "':\n"} {
		marks -= strings.Count(text, twice)
	}
	if marks > limit {
		return fmt.Errorf("it has more than the limit of %d punctuation marks; "+
			"remove the paths and schemas that you do not test, or use --curl", limit)
	}
	return nil
}

// likelyCause names what editors and web pages leave in a file, and the parser's messages do not name.
func likelyCause(text string) string {
	number := 0
	for line := range strings.Lines(text) {
		switch number++; {
		case strings.HasPrefix(line, "{"): // JSON allows tabs
			return ""
		case strings.HasPrefix(line, "```"):
			return fmt.Sprintf("; remove the Markdown fence in line %d", number)
		case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
			return fmt.Sprintf("; replace the tab in line %d with spaces", number)
		case strings.HasPrefix(line, "\u00a0"), strings.Contains(line, ":\u00a0"):
			return fmt.Sprintf("; replace the no-break space in line %d with a plain one", number)
		}
	}
	return ""
}

// converter turns YAML into the values of JSON. Keys, dates and numbers such as 0123 stay texts. Of two equal keys the
// last one counts, as in JSON.
type converter struct {
	repeated int
	anchors  int // around the current node
}

var jsonNumber = regexp.MustCompile(`^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?$`)

func (c *converter) convert(n *yaml.Node, depth int, inAlias bool) (_ any, err error) {
	if inAlias {
		c.repeated += valueSize + len(n.Value)
	}
	switch {
	case depth > maxNesting:
		return nil, fmt.Errorf("line %d: %w", n.Line, errNesting)
	case c.repeated > maxRepeated:
		return nil, fmt.Errorf("line %d: aliases stand for more than the limit of %d MiB; use $ref", n.Line, maxRepeated>>20)
	case n.Kind == yaml.AliasNode:
		return c.convert(n.Alias, depth+1, true)
	case n.Kind == yaml.ScalarNode:
		return scalar(n), nil
	}
	if n.Anchor != "" {
		c.anchors++
		defer func() { c.anchors-- }()
	}
	content := make([]any, len(n.Content))
	for i, inner := range n.Content {
		if content[i], err = c.convert(inner, depth+1, inAlias); err != nil {
			return nil, err
		}
		if c.anchors == 0 { // no alias leads here, and a node takes several times the memory of its value
			n.Content[i] = nil
		}
	}
	if n.Kind == yaml.SequenceNode {
		return content, nil
	}
	out := object{}
	for i := 0; i+1 < len(content); i += 2 {
		out[fmt.Sprint(content[i])] = content[i+1]
	}
	merged := append([]any{out["<<"]}, asList(out["<<"])...)
	delete(out, "<<")
	for _, source := range merged {
		for key, value := range asObject(source) {
			if _, has := out[key]; !has {
				out[key] = value
			}
		}
	}
	return out, nil
}

func scalar(n *yaml.Node) any {
	switch tag := n.ShortTag(); {
	case tag == "!!null":
		return nil
	case tag == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case tag != "!!str" && jsonNumber.MatchString(n.Value):
		return json.Number(n.Value)
	}
	return n.Value
}

// asObject, asList and asText return the zero value for a value of another kind.
func asObject(v any) object {
	o, _ := v.(object)
	return o
}

func asList(v any) []any {
	list, _ := v.([]any)
	return list
}

func asText(v any) string {
	text, _ := v.(string)
	return text
}
