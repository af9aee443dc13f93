package variation

import (
	"math/big"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// work tells the changes of an execution from bookkeeping, as the ledger does.
type work struct {
	controls *effect.Model
	usual    []effect.Place // of each fresh request
	main     []string       // the tables by which an execution is known

	measured map[window][]effect.Place // the results of placesIn
}

// window identifies one by its changes.
type window struct {
	first *effect.Change
	count int
}

func learnWork(controls *effect.Model) work {
	return work{controls, controls.UsualWork(), controls.MainTables(), map[window][]effect.Place{}}
}

// placesIn lists the work of a window. Each rule asks for it, and a long order has hundreds of rows to measure.
func (w work) placesIn(changes effect.Window) []effect.Place {
	if len(changes.Changes) == 0 {
		return nil
	}
	id := window{&changes.Changes[0], len(changes.Changes)}
	places, known := w.measured[id]
	if !known {
		places = w.controls.Work(changes)
		w.measured[id] = places
	}
	return places
}

// some reports whether a window has the main effect. If the controls show none, any work counts.
func (w work) some(changes effect.Window) bool {
	isMain := func(p effect.Place) bool { return len(w.main) == 0 || slices.Contains(w.main, p.Table) }
	return slices.ContainsFunc(w.placesIn(changes), isMain)
}

// all reports whether a window has all the work of an execution.
func (w work) all(changes effect.Window) bool {
	seen := w.placesIn(changes)
	return len(w.usual) > 0 && !slices.ContainsFunc(w.usual, func(p effect.Place) bool { return !slices.Contains(seen, p) })
}

// lasting reports whether a window has all the usual work in the rows of the main effect. A second execution may lack the
// rest: a provider knows the key of its call, and the row of its own key is only replaced.
func (w work) lasting(changes effect.Window) bool {
	tables := w.controls.LastingTables()
	w.usual = slices.DeleteFunc(slices.Clone(w.usual), func(p effect.Place) bool { return !slices.Contains(tables, p.Table) })
	return w.all(changes)
}

// again reports whether the window of a repetition has a second execution.
func (w work) again(changes effect.Window) bool {
	return w.all(changes) || w.lasting(changes) || w.declared(changes)
}

// matches reports whether a window has all the usual work of another operation on the same rows. That may be less than
// the work of the first one, which has added a row that later ones only change.
func (w work) matches(changes, other effect.Window) bool {
	done := w.placesIn(other)
	w.usual = slices.DeleteFunc(slices.Clone(w.usual), func(p effect.Place) bool { return !slices.Contains(done, p) })
	return w.all(changes) && w.lasting(changes)
}

// declared reports whether a window has usual work that the target file allows only once, such as a payment.
func (w work) declared(changes effect.Window) bool {
	file := w.controls.Controls().Declared
	return slices.ContainsFunc(w.placesIn(changes), func(p effect.Place) bool {
		return slices.Contains(w.usual, p) && p.In(slices.Concat(file.Once, file.OnceCalls)) && !p.In(slices.Concat(file.MayRepeat, file.Drafts))
	})
}

// tables names the tables of the usual work.
func (w work) tables() string {
	var names []string
	for _, p := range w.usual {
		names = append(names, p.Table)
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// saved lists the values in the columns of some work. Of a number that has changed, it lists the difference too.
func (w work) saved(changes effect.Window) map[effect.Place][]string {
	values, done := map[effect.Place][]string{}, w.placesIn(changes)
	add := func(c effect.Change, path, value string) {
		p, holdsWork := w.controls.PlaceOf(c, path)
		if holdsWork && slices.ContainsFunc(done, func(at effect.Place) bool { return at.Table == p.Table }) {
			values[p] = append(values[p], value)
		}
	}
	for _, c := range changes.Changes {
		for column, value := range delta.Read(c.New).Members {
			add(c, column, value.String())
		}
		for _, d := range delta.Of(c.Old, c.New) {
			if by := d.Difference(); by != nil {
				add(c, d.Path.String(), by.RatString())
			}
		}
	}
	for p, list := range values {
		slices.Sort(list)
		values[p] = slices.Compact(list)
	}
	return values
}

// following lists the columns that follow the varied value from one execution to the other: they hold it, or a multiple
// of it. A copy of the whole request does not count, because a service may store what it ignores.
func (w work) following(a, b attempt) (places []string) {
	other := w.saved(b.Changes)
	for p, values := range w.saved(a.Changes) {
		for _, x := range values {
			if slices.ContainsFunc(other[p], func(y string) bool { return follows(a.Value, b.Value, x, y) }) {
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
	a, b := number(from), number(to)
	if a == nil || b == nil {
		return false
	}
	c, d := number(x), number(y)
	return c != nil && d != nil && a.Mul(a, d).Cmp(b.Mul(b, c)) == 0
}

// number is nil for a text that is no plain number. Booleans are numbers in MySQL.
func number(text string) *big.Rat {
	switch text {
	case "false":
		text = "0"
	case "true":
		text = "1"
	}
	if strings.Trim(text, "0123456789-./") != "" {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}
