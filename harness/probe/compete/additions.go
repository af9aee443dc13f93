package compete

import (
	"context"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// A request that only adds to a total, as with wallet = wallet + 700, ends the same in any order with other requests.
// If no second request exists, this file shows that by trials. The statements cannot show it: a read of the row may be
// a log-in, or the check of a quota.

// totalsOnlyAddedTo lists the tables of Usage.Totals that need no second request.
func (s *session) totalsOnlyAddedTo(ctx context.Context) []string {
	if s.service.Stepless || s.service.WorksAfterAnswer || !s.service.mayEditTotals() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Usage.Totals), func(table string) bool { return !s.onlyAddsTo(ctx, table) })
}

// mainAlone sends only the main request.
var mainAlone = Trial{Unjudged: true, Order: []int{0}}

func (s *session) onlyAddsTo(ctx context.Context, table string) bool {
	if slices.ContainsFunc(s.Usage.Moves, func(m duty.Move) bool { return m.Table == table && m.Step() < 0 }) {
		return false
	}
	s.prepare(ctx, nil)
	plain := s.trace(ctx, mainAlone, nil)
	if !plain.succeeded() || len(duty.FirstUses(plain.Steps, []string{table}).LockedFirst) > 0 { // that needs no trial
		return plain.succeeded()
	}
	numbers := slices.DeleteFunc(numbersIn(plain.Rows, s.service), func(n number) bool { return n.Table != table })
	generated := delta.Compare(valuesOf(plain), valuesOf(s.runAgain(ctx, mainAlone)))
	for _, n := range numbers {
		if !s.ignoresLevel(ctx, n, plain, generated) || !s.keepsOtherAdditions(ctx, n) {
			return false
		}
	}
	return len(numbers) > 0
}

// ignoresLevel reports whether the request does the same work when the number is huge, and when it equals a larger
// number of its row. That is false for a quota, and for a counter whose value becomes the number of an invoice.
func (s *session) ignoresLevel(ctx context.Context, n number, plain Result, generated delta.Generated) bool {
	levels := []float64{n.Was + farAway}
	for _, capacity := range duty.ColumnsBetween(n.row.Row, n.Is, farAway) {
		levels = append(levels, delta.Numbers(n.row.Row)[capacity])
	}
	for _, level := range levels {
		r := s.run(ctx, mainAlone.with(n.set(level)))
		if !r.succeeded() || n.steps(level, n.level(r.Rows)) != 1 || len(r.Work) != len(plain.Work) {
			return false
		}
		for place := range delta.Compare(valuesOf(plain), valuesOf(r)) {
			if place != n.name && !generated.At(place) {
				return false
			}
		}
	}
	return true
}

// keepsOtherAdditions adds to the number before each step of the request, and reports whether all additions stay.
func (s *session) keepsOtherAdditions(ctx context.Context, n number) bool {
	const mostBlocked = 4 // each write to a locked row waits for a time-out
	added, blocked, complete := 0, 0, true
	r := s.trace(ctx, mainAlone, func(rows Rows, _ []schedule.Step) {
		level, known := rows.Number(ctx, n.row, n.Column)
		complete = complete && known && blocked < mostBlocked
		if !complete {
			return
		}
		now := n
		now.row.Row = delta.WithNumber(n.row.Row, n.Column, strconv.FormatFloat(level, 'f', -1, 64))
		err := rows.Apply(ctx, now.set(rounded(level+n.Step())))
		if err != nil {
			blocked++
			return
		}
		added++
	})
	return complete && added > 0 && r.succeeded() && n.steps(n.Was, n.level(r.Rows)) == float64(added+1)
}

// valuesOf lists what a trial has written, without times, which two quick trials may share.
func valuesOf(r Result) delta.Run {
	values := delta.Run{}
	for _, row := range r.Work {
		for column, value := range row.Values {
			if place := row.Table + "." + column; row.Added && !delta.IsTime(value) {
				values[place] = append(values[place], value)
			}
		}
	}
	return values
}
