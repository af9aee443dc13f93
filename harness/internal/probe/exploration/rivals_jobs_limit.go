package exploration

import (
	"context"
	"errors"
	"iter"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
)

// This file finds the state in which only the first of two jobs does its work. No answer shows such a limit.

const (
	mostJobsInRow = 128 // operations, towards a limit of rows
	nearerBy      = 32  // divides a far value that its column does not take
)

// leaveEnoughForOne makes that state the beginning. It returns the races that are due there.
func (c *requestGroup) leaveEnoughForOne(ctx context.Context) (races []*jobRace, err error) {
	r := c.jobTrials()
	defer func() { err = errors.Join(err, r.err, r.closeRecorder(ctx)) }()
	for _, j := range c.jobRaces {
		for end := range r.possibleEnds(ctx, j.totals) {
			if r.setBefore(ctx, end) {
				return []*jobRace{j.about(end)}, r.beginAtLimit(ctx)
			}
		}
	}
	if len(c.jobRaces) == 0 || !r.fillTable(ctx, c.jobRaces[0].counts) {
		return nil, nil
	}
	err = r.beginAtLimit(ctx)
	if err != nil {
		return nil, err
	}
	full := r.afterTwo(ctx, c.jobRaces[0].counts, isContested)
	for _, j := range slices.Backward(c.jobRaces) {
		races = append(races, j.about(full...))
	}
	return races, nil
}

// setBefore opens an operation one step before a value, if two requests then stop there.
func (r *raisedLimits) setBefore(ctx context.Context, end movedNumber) bool {
	r.limits = []movedNumber{end.at(end.value - end.Step())}
	defer func() { r.limits = nil }()
	stops := func(n movedNumber) bool { return isNear(n.value, end.value) }
	if len(r.afterTwo(ctx, []movedNumber{end}, stops)) == 0 {
		return false
	}
	_, r.err = r.fresh(ctx)
	if r.err == nil {
		r.err = r.setAll(ctx)
	}
	return r.err == nil
}

// possibleEnds has the ends that the rows suggest, and then those that take a search.
func (r *raisedLimits) possibleEnds(ctx context.Context, totals []movedNumber) iter.Seq[movedNumber] {
	columns := slices.DeleteFunc(slices.Clone(totals), func(n movedNumber) bool { return n.kind != inColumn })
	return func(yield func(movedNumber) bool) {
		for _, end := range endsInRows(columns) {
			if !yield(end) {
				return
			}
		}
		for _, n := range columns {
			end, found := r.searchEnd(ctx, n)
			if found && !yield(end) {
				return
			}
		}
	}
}

// endsInRows has each falling total at zero, and each rising one at the larger numbers of its row.
func endsInRows(totals []movedNumber) (ends []movedNumber) {
	for _, n := range totals {
		if n.Step() < 0 {
			ends = append(ends, n.at(0))
			continue
		}
		for _, column := range duty.ColumnsBetween(n.row.Row, n.value, farAway) {
			capacity := n
			capacity.Column = column
			ends = append(ends, n.at(capacity.in(n.row.Row)))
		}
	}
	return ends
}

// searchEnd finds the value at which many operations in a row would stop.
func (r *raisedLimits) searchEnd(ctx context.Context, n movedNumber) (end movedNumber, found bool) {
	defer func() { r.limits = nil }()
	after := func(steps int64) movedNumber {
		return n.at(math.Round((n.Was+float64(steps)*n.Step())*1e6) / 1e6)
	}
	from := func(steps int64, order ...int) bool {
		r.limits = []movedNumber{after(steps)}
		return r.sendInTurn(ctx, order...)
	}
	far := int64(farAway / max(1, math.Abs(n.Step())))
	for far > 0 && (!from(far) || r.differs(after(far))) {
		far /= nearerBy
	}
	moves := func(steps int64) bool { return from(steps, 0) && !r.differs(after(steps+1)) }
	last, found := r.bisect(ctx, 0, far, moves, fromBelow)
	return after(last + 1), found
}

// fromBelow prefers small values, since each trial beyond a limit waits for the missing work.
func fromBelow(good, far int64) int64 { return min(halfway(good, far), (good+1)*nearerBy) }

// fillTable opens an operation in which a table has room for one more execution. Larger amounts find a limit on the
// sum of its rows. The test writes rewind into the target file when it meets a limit on their number.
func (r *raisedLimits) fillTable(ctx context.Context, counts []movedNumber) bool {
	counts = slices.DeleteFunc(slices.Clone(counts), func(n movedNumber) bool { return n.Step() < 0 })
	if len(counts) == 0 || r.isPair() || !r.sendInTurn(ctx, 0) {
		return false
	}
	fills := func(near approach, most int) bool {
		fit := r.fitRows(ctx, counts, near, most)
		return fit > 0 && fit < most && r.allSucceed(ctx, near, fit-1)
	}
	for position, amount := range r.amounts() {
		ask := r.asking(position, amount)
		works := func(value int64) bool { return r.fitRows(ctx, counts, ask(value), 1) == 1 }
		last, found := r.bisect(ctx, max(amount, 1), farAway, works, byRatio)
		if found && fills(ask(last), mostInRow) {
			return true
		}
	}
	r.edit = nil
	mayWalk := r.x.bed.Target.Rewind != "" && r.x.ops.Waits().Allowance == 0
	return mayWalk && (fills(unchanged, mostInRow) || fills(unchanged, mostJobsInRow))
}

// fitRows counts those of some operations in a row that add all their rows. It is 0 if one is refused.
func (r *raisedLimits) fitRows(ctx context.Context, counts []movedNumber, near approach, most int) (fit int) {
	if !r.allSucceed(ctx, near, most) {
		return 0
	}
	_, err := r.end(ctx, nil)
	r.err = errors.Join(err, r.x.restartExited(ctx)) // an amount of ours may have ended it
	fit = most
	for _, n := range counts {
		fit = min(fit, int(r.valueOf(n)/n.Step()))
	}
	return fit
}

func (r *raisedLimits) allSucceed(ctx context.Context, near approach, operations int) bool {
	succeeded, limited := r.countFit(ctx, near, operations)
	if limited {
		r.passRateLimit()
	}
	return succeeded == operations && r.goesOn(ctx)
}
