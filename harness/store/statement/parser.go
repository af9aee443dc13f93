package statement

import (
	"strings"
	"sync"
)

// Text is one SQL text as it was understood: its statements, and the literals in it.
type Text struct {
	Statements []Statement
	literals   []token
}

var (
	known sync.Map // the statements of each form. Texts of one form differ only in literals
	texts sync.Map // texts without literals, which come again
)

// Parse parses an SQL text, which may have several statements. Each form of a text is parsed once.
func Parse(sql string) (out Text) {
	if found, ok := texts.Load(sql); ok {
		return found.(Text)
	}
	ts := tokens(sql)
	for _, t := range ts {
		if t.kind == textToken || t.kind == numberToken {
			out.literals = append(out.literals, t)
		}
	}
	form := formOf(ts, true)
	if form == "" {
		return out
	}
	if found, ok := known.Load(form); ok {
		out.Statements = found.([]Statement)
		return out
	}
	out.Statements = read(sql, ts)
	known.Store(form, out.Statements)
	if !strings.Contains(form, "?") {
		texts.Store(sql, out)
	}
	return out
}
