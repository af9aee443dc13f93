package timer

import (
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// tally adds up the new rows of a table, or the changes of a number. Any other write is the same when it is repeated.
type tally struct {
	place   effect.Place
	changes []counted
}

type counted struct {
	effect.Change
	by     *big.Rat // 1 for a new row
	window int
}

func (t *tally) sum() *big.Rat {
	sum := new(big.Rat)
	for _, c := range t.changes {
		sum.Add(sum, c.by)
	}
	return sum
}

func (t *tally) between(from, until int) *tally {
	outside := func(c counted) bool { return c.window < from || c.window >= until }
	return &tally{t.place, slices.DeleteFunc(slices.Clone(t.changes), outside)}
}

// lasts reports whether the first and the last change are at least some windows apart.
func (t *tally) lasts(windows int) bool {
	return len(t.changes) > 0 && t.changes[len(t.changes)-1].window-t.changes[0].window >= windows
}

type tallies []*tally

// of returns an empty tally for a place without changes.
func (all tallies) of(p effect.Place) *tally {
	for _, t := range all {
		if t.place == p {
			return t
		}
	}
	return &tally{place: p}
}

// talliesOf leaves out what the controls or the target file show to be no work.
func talliesOf(controls *effect.Model, windows []effect.Window) (all tallies) {
	add := func(p effect.Place, c counted) {
		t := all.of(p)
		if len(t.changes) == 0 {
			all = append(all, t)
		}
		t.changes = append(t.changes, c)
	}
	for n, w := range windows {
		for _, c := range w.Changes {
			work := controls.Work(effect.Window{Kind: w.Kind, End: w.End, Changes: []effect.Change{c}})
			if len(work) == 0 || c.New == nil {
				continue
			}
			if c.Old == nil {
				add(effect.Place{Table: work[0].Table}, counted{c, big.NewRat(1, 1), n})
				continue
			}
			for _, d := range delta.Of(c.Old, c.New) {
				p, _ := controls.PlaceOf(c, d.Path.String())
				if by := d.Difference(); by != nil && by.Sign() != 0 && slices.Contains(work, p) {
					add(p, counted{c, by, n})
				}
			}
		}
	}
	return all
}

func (t *tally) isNumber() bool { return len(t.changes) > 0 && t.changes[0].Old != nil }

// carries reports whether a number has moved twice by one of some amounts, or two new rows hold one.
func (t *tally) carries(amounts []float64) bool {
	isAmount := func(n float64) bool { return slices.Contains(amounts, math.Abs(n)) }
	sum, _ := t.sum().Float64()
	if t.isNumber() && isAmount(sum/2) {
		return true
	}
	holders := 0
	for _, c := range t.changes {
		by, _ := c.by.Float64()
		if isAmount(by) || c.Old == nil && slices.ContainsFunc(slices.Collect(maps.Values(delta.Numbers(c.New))), isAmount) {
			holders++
		}
	}
	return holders > 1
}

// namesTwice reports whether two new rows have an id in the same column.
func (t *tally) namesTwice(id string) bool {
	seen := map[delta.Path]bool{}
	for _, c := range t.changes {
		for at, value := range delta.Flatten(c.New) {
			if c.Old != nil || value != id {
				continue
			}
			if seen[at] {
				return true
			}
			seen[at] = true
		}
	}
	return false
}

func (t *tally) entry(account result.Account) result.Entry {
	return result.Entry{Place: t.place.String(), Account: account, Why: "a timer changes it", Changes: len(t.changes)}
}

func (t *tally) figure() string {
	sum := t.sum()
	if sum.Sign() == 0 {
		return fmt.Sprint(len(t.changes))
	}
	digits, _ := sum.FloatPrec()
	return sum.FloatString(digits)
}

func (t *tally) String() string {
	switch {
	case len(t.changes) == 0:
		return "none"
	case t.sum().Sign() == 0:
		return fmt.Sprintf("%s changes of %s", t.figure(), t.place)
	case t.isNumber():
		return fmt.Sprintf("a change of %s by %s", t.place, t.figure())
	case t.changes[0].Leaves():
		return fmt.Sprintf("%s × %s", t.figure(), t.place)
	case len(t.changes) == 1:
		return "1 new row in " + t.place.String()
	}
	return fmt.Sprintf("%s new rows in %s", t.figure(), t.place)
}

// amounts are the numbers of the request for which a control has sent another one. A fixed number may be an id.
func (f Facts) amounts() (list []float64) {
	for _, field := range request.BodyFields(f.Request) {
		n, _ := delta.Number(field.Value)
		differs := func(w effect.Window) bool {
			sent, _ := request.Request{Body: w.Request}.Find(field)
			other, isNumber := delta.Number(sent.Value)
			return (w.Kind == effect.Fresh || w.Kind == effect.Varied) && isNumber && other != n
		}
		if n > 1 && slices.ContainsFunc(f.Effects.Controls, differs) { // any count rises by one
			list = append(list, n)
		}
	}
	return list
}
