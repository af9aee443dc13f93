package preflight

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// A seed gives a wallet enough for a few requests, and a test sends thousands. This file raises such a number.

// executionsOfTest is more than one testbed usually gets.
const executionsOfTest = 5000

// scarce is a number in a row from which an execution has taken, and which would not last for a test.
type scarce struct {
	table, row, column string
	left, taken        float64
}

func scarceIn(changes []effect.Change) (all []scarce) {
	for _, c := range changes {
		gjson.ParseBytes(c.Old).ForEach(func(column, was gjson.Result) bool {
			is := gjson.GetBytes(c.New, gjson.Escape(column.Str))
			taken := was.Num - is.Num
			if was.Type == gjson.Number && is.Type == gjson.Number && is.Num >= 0 && is.Num < executionsOfTest*taken {
				all = append(all, scarce{c.Table, c.Row, column.Str, is.Num, taken})
			}
			return true
		})
	}
	return all
}

func (s scarce) isAt(other scarce) bool {
	return s.table == other.table && s.row == other.row && s.column == other.column
}

// scarceInControls lists the numbers from which two controls have taken. One is enough if the next has failed.
func scarceInControls(f effect.Facts) (shared []scarce) {
	var seen []scarce
	for _, w := range f.Controls {
		found := scarceIn(w.Changes)
		for _, s := range found {
			if (len(f.Missing) > 0 || slices.ContainsFunc(seen, s.isAt)) && !slices.ContainsFunc(shared, s.isAt) {
				shared = append(shared, s)
			}
		}
		seen = append(seen, found...)
	}
	return shared
}

// raising is the repair for some numbers; nil if there is none. Sums that the user checks must stay as they are.
func raising(ctx context.Context, bed *testbed.Testbed, low []scarce) *Repair {
	t, database := bed.Target, store.As[store.Drafter](bed.Attached().Seeded(ctx, bed.SQLStore()))
	if database == nil || t.Running() || len(t.AlwaysQueries()) > 0 || t.Evidence.Accounts != "" {
		return nil
	}
	var statements, places []string
	for _, s := range low {
		enough := int(math.Ceil(math.Log10(executionsOfTest * s.taken)))
		drafted := database.MissingRow(ctx, store.Refused{Low: store.Low{Table: s.table, Column: s.column, Digits: max(enough, 0) + 1}})
		if sql := strings.Join(drafted.Statements, " "); sql != "" && !slices.Contains(statements, sql) && !strings.Contains(t.Reset.SQL, sql) {
			statements, places = append(statements, sql), append(places, s.table+"."+s.column)
		}
	}
	if len(statements) == 0 {
		return nil
	}
	sql := strings.Join(statements, " ")
	fix := verdict.Fix{Field: "reset", Value: fmt.Sprintf("{sql: %q}", sql)}
	write := adding(fix)
	if t.Reset.SQL != "" {
		write = appendingSQL(t.Reset.SQL, sql)
	}
	return &Repair{
		Why:  fmt.Sprintf("Each %s takes from %s, which would not last for a test.", t.Words().Request, strings.Join(places, " and ")),
		Line: fix.Line(), edit: write,
		proof: func(_, this execution) bool { // a row that a setup request adds comes too late for the statement
			stillLow := func(s scarce) bool {
				return slices.ContainsFunc(low, func(old scarce) bool {
					return old.table == s.table && old.column == s.column && s.left <= 2*(old.left+old.taken)
				})
			}
			return len(this.changes) > 0 && !slices.ContainsFunc(scarceIn(this.changes), stillLow)
		},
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
