package compete

import (
	"context"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
)

// kinds has a function for each kind of limit, which finds such limits in the changes of one execution. A new kind needs
// a file with that function and a type that implements limit. Room is made in the order of this list. A kind that
// behaves like a number also needs a case in executesBoth, findVariation and proveTotals.
var kinds = []func(Changes, Service) []limit{
	kind(numbersIn),
	kind(rowCountsIn),
	kind(arraysIn),
	kind(poolsIn),
}

// limit is something that an execution may use up. Only trials show whether the service really stops there.
type limit interface {
	// usage says what one execution does to the limit.
	usage() use
	// level measures the limit after a trial, such as 57 for a stock. Without changes, it is use.Was.
	level(Changes) float64
	// narrow proposes edits of a trial that may leave room for only one execution. With the zero approach, the search
	// can still fill the limit with many operations or a large amount.
	narrow(Trial) approach
	// widen tries edits that leave room for a second execution, and gives the edits that work to roomSearch.keep.
	widen(context.Context, *roomSearch) conclusion
	// isShared reports whether two jobs compete for the limit, if in turn they move its level by some steps.
	isShared(steps float64) bool
}

// use is what one execution does to a limit, such as taking shelves.books from 60 to 57. That is one step.
type use struct {
	duty.Move
	name      string // for reports, such as "shelves.books" or "the pool of lockers"
	compared  bool   // the place is work
	byRefusal bool   // a refused request may move the level too, as by a row that records the refusal
}

func (u use) usage() use { return u }

// steps counts the executions between two levels: 2 from 60 to 54, if each takes 3.
func (u use) steps(from, to float64) float64 { return rounded((to - from) / u.Step()) }

// after is the level after some executions.
func (u use) after(steps float64) float64 { return rounded(u.Was + steps*u.Step()) }

func rounded(n float64) float64 {
	if n == math.Trunc(n) { // the product could lose digits
		return n
	}
	return math.Round(n*1e6) / 1e6
}

func isNear(a, b float64) bool { return math.Abs(a-b) < 1e-6 }

// reading is a limit with the level that it should have.
type reading struct {
	limit
	want float64
}

func (r reading) differsIn(c Changes) bool { return !isNear(r.level(c), r.want) }

func anyDiffers(readings []reading, c Changes) bool {
	return slices.ContainsFunc(readings, func(r reading) bool { return r.differsIn(c) })
}

func readAll(limits []limit, c Changes) (readings []reading) {
	for _, l := range limits {
		readings = append(readings, reading{l, l.level(c)})
	}
	return readings
}

func kind[L limit](find func(Changes, Service) []L) func(Changes, Service) []limit {
	return func(c Changes, s Service) (limits []limit) {
		for _, l := range find(c, s) {
			limits = append(limits, l)
		}
		return limits
	}
}

// limitsIn lists the limits of all kinds that are work.
func (s *session) limitsIn(c Changes) (limits []limit) {
	for _, find := range kinds {
		limits = append(limits, find(c, s.service)...)
	}
	return slices.DeleteFunc(limits, func(l limit) bool { return !l.usage().compared || l.usage().Step() == 0 })
}
