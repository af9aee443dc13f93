package effect

import (
	"cmp"
	"hash/maphash"
	"maps"
	"math"
	"math/big"
	"slices"
)

// quantity is what is counted at a place. Each one adds up over operations.
type quantity int

// The quantities, in the order of reports.
const (
	amount   quantity = iota // change of the sum of the numbers
	moved                    // what some rows have lost and others have gained
	shift                    // days by which times have moved
	added                    // new rows
	inserted                 // new rows, also those that are gone again
	removed                  // rows that were there before, and are gone
	became                   // rows that were there before, and got a certain value
	changed                  // rows that were there before, and got any other value
	holds                    // new rows with a certain value
	filled                   // new rows with any value
)

func (q quantity) isSum() bool { return q <= shift }

// aspect is one quantity at one place.
type aspect struct {
	Place
	quantity quantity
	value    string // of became and holds
}

func (a aspect) as(q quantity) aspect { return aspect{Place: a.Place, quantity: q} }

func rowsOf(table string, q quantity) aspect { return aspect{Place: Place{Table: table}, quantity: q} }

// tally is how much of an aspect a window has.
type tally struct {
	net, gained big.Rat // gained is the positive part
	error       float64 // by which net may be off
	ups, downs  int     // updates of a sum; ups counts all updates of other values
	large       bool    // an update was by something else than one
	existing    bool    // it concerns rows that were there before
	timelike    bool    // the values can be times
	steps       uint64  // is equal for the same amounts in any order
	rows        []string
}

var (
	nothing  = new(tally)
	one      = big.NewRat(1, 1)
	stepSeed = maphash.MakeSeed()
)

func (t *tally) add(n *big.Rat) {
	if t.net.Add(&t.net, n); n.Sign() > 0 {
		t.gained.Add(&t.gained, n)
	}
}

func (t *tally) countUpdate(by *big.Rat) {
	switch by.Sign() {
	case 0:
		return
	case 1:
		t.ups++
	default:
		t.downs++
	}
	t.steps += maphash.String(stepSeed, by.RatString())
	t.large = t.large || !by.IsInt() || by.Num().BitLen() > 1
}

func (t *tally) updated() bool { return t.ups+t.downs > 0 }

func (t *tally) nonzero() bool { return !t.equal(nothing) }

func (t *tally) exists() bool { return t.existing }

// exceedsOne reports whether the net change is more than a count of one.
func (t *tally) exceedsOne() bool { return math.Abs(float(&t.net)) > 1 }

// writes is the number of updates that were not taken back.
func (t *tally) writes() int { return max(t.ups-t.downs, t.downs-t.ups) }

func (t *tally) equal(other *tally) bool { return near(&t.net, &other.net, t.error+other.error) }

func near(a, b *big.Rat, within float64) bool {
	return a.Cmp(b) == 0 || within > 0 && math.Abs(float(new(big.Rat).Sub(a, b))) <= within
}

func times(n *big.Rat, k int) *big.Rat { return new(big.Rat).Mul(n, big.NewRat(int64(k), 1)) }

// tallies are those of one aspect in several windows.
type tallies []*tally

func talliesOf(windows []*measured, a aspect) (list tallies) {
	for _, w := range windows {
		list = append(list, w.of(a))
	}
	return list
}

func (l tallies) some(is func(*tally) bool) bool { return slices.ContainsFunc(l, is) }

func (l tallies) all(is func(*tally) bool) bool {
	return len(l) > 0 && !l.some(func(t *tally) bool { return !is(t) })
}

func (l tallies) constant() bool { return len(l) > 0 && l.all(l[0].equal) }

// accumulates reports whether all windows go in the same direction.
func (l tallies) accumulates() bool {
	return l.all(func(t *tally) bool { return t.nonzero() && t.net.Sign() == l[0].net.Sign() })
}

func (l tallies) sameWrites() bool {
	return l.all(func(t *tally) bool { return t.writes() > 0 && t.writes() == l[0].writes() })
}

func (l tallies) mostUpdates() (most int) {
	for _, t := range l {
		most = max(most, t.ups+t.downs)
	}
	return most
}

// shareRows reports whether two of the windows have changed the same row.
func (l tallies) shareRows() bool {
	seen := map[string]*tally{}
	for _, t := range l {
		for _, row := range t.rows {
			if by := seen[row]; by != nil && by != t {
				return true
			}
			seen[row] = t
		}
	}
	return false
}

// bounds are the least and the most that an aspect may have.
type bounds struct {
	low, high *big.Rat
	error     float64
}

// bounds returns what a number of such windows have together, with up to optional more.
func (l tallies) bounds(done, optional int) bounds {
	byNet := func(a, b *tally) int { return a.net.Cmp(&b.net) }
	low, high := slices.MinFunc(l, byNet), slices.MaxFunc(l, byNet)
	b := bounds{times(&low.net, done), times(&high.net, done), (low.error + high.error) * float64(done+optional)}
	if low.net.Sign() < 0 {
		b.low = times(&low.net, done+optional)
	}
	if high.net.Sign() > 0 {
		b.high = times(&high.net, done+optional)
	}
	return b
}

func (b bounds) union(other bounds) bounds {
	both := []*big.Rat{b.low, b.high, other.low, other.high}
	return bounds{slices.MinFunc(both, (*big.Rat).Cmp), slices.MaxFunc(both, (*big.Rat).Cmp), max(b.error, other.error)}
}

// miss returns the bound that a tally lies beyond; nil if it is within them.
func (b bounds) miss(t *tally) *big.Rat {
	switch within := b.error + t.error; {
	case t.net.Cmp(b.low) < 0 && !near(&t.net, b.low, within):
		return b.low
	case t.net.Cmp(b.high) > 0 && !near(&t.net, b.high, within):
		return b.high
	}
	return nil
}

// aspectsOf lists the aspects of some windows, each once, in the order of reports.
func aspectsOf(windows ...*measured) []aspect {
	all := map[aspect]*tally{}
	for _, w := range windows {
		maps.Copy(all, w.tallies)
	}
	return sorted(slices.Collect(maps.Keys(all)))
}

func sorted(list []aspect) []aspect {
	slices.SortFunc(list, compareAspects)
	return slices.Compact(list)
}

func compareAspects(a, b aspect) int {
	return cmp.Or(cmp.Compare(a.quantity, b.quantity), cmp.Compare(a.Table, b.Table),
		cmp.Compare(a.Column, b.Column), cmp.Compare(a.value, b.value))
}

// inAll returns what is found in each of the windows.
func inAll[T comparable](windows []*measured, find func(*measured) map[T]bool) map[T]bool {
	seen, out := map[T]int{}, map[T]bool{}
	for _, w := range windows {
		for found := range find(w) {
			if seen[found]++; seen[found] == len(windows) {
				out[found] = true
			}
		}
	}
	return out
}
