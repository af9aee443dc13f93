package preflight

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
)

// edit changes the text of a target file, so that its comments and its layout stay.
type edit func(file, text string) (edited string, done bool)

func adding(fix result.Fix) edit {
	return func(_, text string) (string, bool) { return withDeclaration(text, fix) }
}

// replacing replaces one match of a pattern: the first with which the target is as wanted. The same words may also stand
// in a comment or in another field. The spellings are templates, as for regexp.Regexp.Expand.
func replacing(pattern string, wanted func(target.Target) bool, spellings ...string) edit {
	const mostMatches = 100
	old := regexp.MustCompile(pattern)
	return func(file, text string) (string, bool) {
		for _, m := range old.FindAllStringSubmatchIndex(text, mostMatches) {
			for _, spelling := range spellings {
				edited := string(old.ExpandString([]byte(text[:m[0]]), spelling, text, m)) + text[m[1]:]
				if t, err := target.Parse(file, []byte(edited)); err == nil && wanted(t) {
					return edited, true
				}
			}
		}
		return text, false
	}
}

// literal is the template for a text.
func literal(text string) string { return strings.ReplaceAll(text, "$", "$$") }

func inTurn(edits ...edit) edit {
	return func(file, text string) (_ string, done bool) {
		for _, e := range edits {
			if text, done = e(file, text); !done {
				break
			}
		}
		return text, done
	}
}

func ifPossible(e edit) edit {
	return func(file, text string) (string, bool) {
		if edited, done := e(file, text); done {
			return edited, true
		}
		return text, true
	}
}

// appendingSQL adds lines to reset.sql, whether that is a block or stands in quotes.
func appendingSQL(before, sql string) edit {
	const indent = "    "
	lines := indent + strings.ReplaceAll(sql, "\n", "\n"+indent) + "\n"
	inBlock := replacing(`(?m)^  sql: \|.*\n(?:`+indent+`.*\n)*`, func(t target.Target) bool {
		return strings.Count(t.Reset.SQL, "\n") == strings.Count(before+lines, "\n")
	}, "${0}"+literal(lines))
	all := strings.TrimRight(before, "; \n") + "; " + sql
	inQuotes := replacing(`\bsql: *(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[^|>'"\s].*)`, func(t target.Target) bool { return t.Reset.SQL == all },
		literal(fmt.Sprintf("sql: %q", all)))
	return func(file, text string) (string, bool) {
		if edited, done := inBlock(file, text); done {
			return edited, true
		}
		return inQuotes(file, text)
	}
}
