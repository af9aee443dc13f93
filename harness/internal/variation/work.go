package variation

import (
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/effect"
)

// mark is a kind of change: a new or a deleted row of a table, or another value in a column.
type mark struct {
	effect.Place
	deleted bool
}

func marksOf(c effect.Change) (marks []mark) {
	if c.Old == nil || c.New == nil {
		return []mark{{effect.Place{Table: c.Table}, c.New == nil}}
	}
	old := gjson.ParseBytes(c.Old).Map()
	for name, value := range gjson.ParseBytes(c.New).Map() {
		if value.Raw != old[name].Raw {
			marks = append(marks, mark{Place: effect.Place{Table: c.Table, Column: name}})
		}
	}
	return marks
}

func marksIn(changes []effect.Change) map[mark]bool {
	all := map[mark]bool{}
	for _, c := range changes {
		for _, m := range marksOf(c) {
			all[m] = true
		}
	}
	return all
}

// work tells the changes of an execution from bookkeeping.
type work struct {
	usual       map[mark]bool // of each fresh request
	bookkeeping map[mark]bool // of a repetition, or of no request
	notCompared []string
}

func learnWork(f effect.Facts) work {
	w := work{bookkeeping: map[mark]bool{}, notCompared: f.Declared.NotCompared}
	for _, control := range f.Controls {
		switch marks := marksIn(control.Changes); {
		case control.Kind == effect.Repetition, control.Kind == effect.Idle:
			maps.Copy(w.bookkeeping, marks)
		case control.Kind != effect.Fresh:
		case w.usual == nil:
			w.usual = marks
		default:
			maps.DeleteFunc(w.usual, func(m mark, _ bool) bool { return !marks[m] })
		}
	}
	maps.DeleteFunc(w.usual, func(m mark, _ bool) bool { return !w.counts(m) })
	return w
}

func (w work) counts(m mark) bool { return !w.bookkeeping[m] && !m.In(w.notCompared) }

// some reports whether changes have any work.
func (w work) some(changes []effect.Change) bool {
	return slices.ContainsFunc(changes, func(c effect.Change) bool { return slices.ContainsFunc(marksOf(c), w.counts) })
}

// all reports whether changes have all the work of an execution.
func (w work) all(changes []effect.Change) bool {
	seen := marksIn(changes)
	for m := range w.usual {
		if !seen[m] {
			return false
		}
	}
	return len(w.usual) > 0
}

// tables names the tables of the usual work.
func (w work) tables() string {
	var names []string
	for m := range w.usual {
		names = append(names, m.Table)
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// saved lists the values in the rows of some work. Of a number that has changed, it lists the difference too.
func (w work) saved(changes []effect.Change) map[effect.Place][]string {
	values := map[effect.Place][]string{}
	for _, c := range changes {
		if !slices.ContainsFunc(marksOf(c), w.counts) {
			continue
		}
		old := gjson.ParseBytes(c.Old).Map()
		for name, value := range gjson.ParseBytes(c.New).Map() {
			p := effect.Place{Table: c.Table, Column: name}
			if !w.counts(mark{Place: p}) {
				continue
			}
			values[p] = append(values[p], value.String())
			if before, after := number(old[name].String()), number(value.String()); before != nil && after != nil {
				values[p] = append(values[p], after.Sub(after, before).RatString())
			}
		}
	}
	return values
}

// following lists the columns that follow the varied value from one execution to the other: they hold it, or a multiple
// of it. A copy of the whole request does not count, because a service may store what it ignores.
func (w work) following(a, b attempt) (places []string) {
	other := w.saved(b.changes)
	for p, values := range w.saved(a.changes) {
		for _, x := range values {
			if slices.ContainsFunc(other[p], func(y string) bool { return follows(a.value, b.value, x, y) }) {
				places = append(places, p.String())
				break
			}
		}
	}
	slices.Sort(places)
	return places
}

// follows reports whether x became y as from became to.
func follows(from, to, x, y string) bool {
	if from == to || x == y {
		return false
	}
	if strings.EqualFold(from, x) && strings.EqualFold(to, y) {
		return true
	}
	a, b, c, d := number(from), number(to), number(x), number(y)
	return a != nil && b != nil && c != nil && d != nil && a.Mul(a, d).Cmp(b.Mul(b, c)) == 0
}

// number is nil for a text that is no plain number. Booleans are numbers in MySQL.
func number(text string) *big.Rat {
	if digit, isBool := map[string]string{"false": "0", "true": "1"}[text]; isBool {
		text = digit
	}
	if strings.Trim(text, "0123456789-./") != "" {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}
