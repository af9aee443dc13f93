package exploration

import (
	"context"
	"errors"
	"iter"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file finds the state in which only the first of two jobs does its work. No answer shows such a limit.

const (
	mostJobsInRow = 128 // operations, towards a limit of rows
	nearerBy      = 32  // divides a far value that its column does not take
)

// leaveRoomForOne makes a nearly full table the beginning. It returns the races that are due there.
func (c *requestGroup) leaveRoomForOne(ctx context.Context) (races []*jobRace, err error) {
	r := c.jobTrials()
	defer func() { err = errors.Join(err, r.err, r.x.pins.ReleaseRows(ctx)) }()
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

// endsOf has each total with the value at which jobs stop moving it. Tied numbers reach their limit together.
func (r *raisedLimits) endsOf(ctx context.Context, totals []movedNumber) iter.Seq[movedNumber] {
	return func(yield func(movedNumber) bool) {
		tiedRows := map[string]bool{}
		for _, n := range totals {
			if n.kind != inColumn || len(n.tied) > 0 && tiedRows[rowID(n.row)] {
				continue
			}
			end, found := r.findEnd(ctx, n)
			if found && len(n.tied) > 0 {
				tiedRows[rowID(n.row)] = true
			}
			if found && !yield(end) {
				return
			}
		}
	}
}

// findEnd tries the ends that the row suggests, and then searches.
func (r *raisedLimits) findEnd(ctx context.Context, n movedNumber) (end movedNumber, found bool) {
	for _, end := range n.endsInRow() {
		if r.stopsAt(ctx, end) {
			return end, true
		}
	}
	end, found = r.searchEnd(ctx, n)
	return end, found && r.stopsAt(ctx, end)
}

// stopsAt reports whether two requests succeed one step before a value, and the number then stops there.
func (r *raisedLimits) stopsAt(ctx context.Context, end movedNumber) bool {
	r.limits = []movedNumber{end.at(end.value - end.Step())}
	defer func() { r.limits = nil }()
	stops := func(n movedNumber) bool { return isNear(n.value, end.value) }
	return len(r.afterTwo(ctx, []movedNumber{end}, stops)) > 0
}

// nearLimit is a value with which each schedule begins. Each rewind takes it back.
type nearLimit struct {
	set approach
	row store.RowChange // with that value
}

func (r *raisedLimits) beginBefore(ctx context.Context, end movedNumber) {
	set := func(ctx context.Context) error { return r.set(ctx, end, end.value-end.Step()) }
	r.near, r.jobsAtLimit = &nearLimit{set, end.row}, true
	r.sendInTurn(ctx)
	r.near.row.Row = rowAfter(r.undone, end.row)
	r.assumeChanges()
}

// asBeginning makes the changes of a schedule start from the value that the test has set. n may be nil.
func (n *nearLimit) asBeginning(changes []store.RowChange) []store.RowChange {
	if n == nil {
		return changes
	}
	changes = slices.Clone(changes)
	for i, old := range changes {
		if !old.Added && rowID(old) == rowID(n.row) {
			changes[i] = n.row
		}
	}
	return changes
}

// endsInRow has a falling total at zero, and a rising one at the larger numbers of its row.
func (n movedNumber) endsInRow() (ends []movedNumber) {
	if n.Step() < 0 {
		return []movedNumber{n.at(0)}
	}
	for _, column := range duty.ColumnsBetween(n.row.Row, n.value, farAway) {
		capacity := n
		capacity.Column = column
		ends = append(ends, n.at(capacity.in(n.row.Row)))
	}
	return ends
}

// searchEnd finds the value at which many operations in a row would stop.
func (r *raisedLimits) searchEnd(ctx context.Context, n movedNumber) (end movedNumber, found bool) {
	defer func() { r.limits = nil }()
	after := func(steps int64) movedNumber { return n.at(afterSteps(n.Move, float64(steps))) }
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
