package specfile

import "github.com/goccy/go-yaml/token"

// The limits that docs/reference/files.md states. The YAML parser's cost grows with the square of the nesting and of the keys in a
// mapping, and it keeps the path of every value. So these are checked before it runs.
const (
	maxTokens = 20_000
	maxDepth  = 64
	maxPath   = 1000 // bytes of all keys above a value

	maxResolved = 4 << 20 // bytes that a file may stand for by its aliases
	nodeSize    = 100     // counted for each value beside its text
)

func tooDeep(t *token.Token) error {
	return errorAt(t, "nested deeper than the limit of %d levels; check the brackets and the indentation", maxDepth)
}

func checkLimits(tokens token.Tokens) error {
	type level struct {
		column int // 0 within brackets or braces
		path   int // length of the keys up to here
	}
	open := []level{{column: -1}}
	for i, t := range tokens {
		top := open[len(open)-1]
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			open = append(open, level{path: top.path})
		case token.SequenceEndType, token.MappingEndType:
			if top.column == 0 {
				open = open[:len(open)-1]
			}
		case token.SequenceEntryType, token.MappingKeyType, token.MappingValueType:
			column, key := t.Position.Column+1, "" // a list may be indented as far as its key
			if t.Type == token.MappingValueType && i > 0 {
				column, key = max(1, tokens[i-1].Position.Column), tokens[i-1].Value
			}
			if top.column == 0 && t.Type == token.MappingValueType {
				open[len(open)-1].path = open[len(open)-2].path + len(key)
				break
			}
			for open[len(open)-1].column >= column {
				open = open[:len(open)-1]
			}
			open = append(open, level{column, open[len(open)-1].path + len(key)})
		}
		switch {
		case i == maxTokens:
			return errorAt(t, "more than the limit of %d keys, values and marks; move long bodies into files", maxTokens)
		case len(open)-1 > maxDepth:
			return tooDeep(t)
		case open[len(open)-1].path > maxPath:
			return errorAt(t, "the keys above this value are longer than the limit of %d bytes; put a text with a colon in quotes", maxPath)
		}
	}
	return nil
}
