package compete

import (
	"context"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// limit is something that an execution may use up. Only trials show whether the service really stops there.
type limit interface {
	// usage says what one execution does to the limit.
	usage() use
	// level measures the limit after a trial, such as 57 for a stock. Without changes, it is use.Was.
	level(Changes) float64
	// narrow proposes edits of a trial that may leave room for only one execution. With the zero approach, the search
	// can still fill the limit with many operations or a large amount. Jobs fill it only if its level rises.
	narrow(Trial) approach
	// widen tries edits that leave room for a second execution, and gives the edits that work to roomSearch.keep.
	widen(context.Context, *roomSearch) conclusion
	// isShared reports whether two jobs compete for the limit, if in turn they move its level by some steps. Two jobs
	// that take from one pool move it by 2. With a pool each, the first pool moves by 1.
	isShared(steps float64) bool
}

// counter is a limit whose level an edit can set, as with a stock of 60. The test does that to tell a total from a value
// that only looks like one, such as the id of the last order.
type counter interface {
	limit
	// set returns the edit that gives the counter a level.
	set(level float64) capture.Edit
	// read returns the level in the store while a trial is held.
	read(context.Context, Rows) (level float64, known bool)
	// tiedTo returns a counter whose edits also move those of some limits that a constraint may tie to it.
	tiedTo([]reading) counter
}

// use is what one execution does to a limit, such as taking shelves.books from 60 to 57. That is one step.
type use struct {
	duty.Move
	name      string // for reports, such as "shelves.books" or "the pool of lockers"
	compared  bool   // the target file does not list it under not_compared
	addsUp    bool   // a second execution moves the level as far again, if there is room. A list may be replaced instead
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

func isCounter(l limit) bool {
	_, is := l.(counter)
	return is
}
