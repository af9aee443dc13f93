package exploration

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
)

// This file sends duplicates with a larger stock. That stock is a guess, so they are not judged, and have no findings.

// roomFor is how many further executions a raised limit admits.
const roomFor = 3

// raisedLimits is a state in which no limit in a row refuses a second execution.
type raisedLimits struct {
	limitSearch
	limits  []movedNumber // each with its new value
	refused bool          // a limit could not be raised
	watched []movedNumber // each with its value after one execution in that state
}

// TryRaised retries and races the main request with room for more executions. It must precede Compete.
func TryRaised(ctx context.Context, x *Exploration, o explore.Options) (_ duty.Raised, err error) {
	c := x.combination
	keys, seeds := x.opts.Keys, c.seeds
	x.opts.Keys, c.seeds = SameKey, []string{seeds[0], seeds[0]}
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}}
	defer func() {
		x.opts.Keys, c.seeds = keys, seeds
		err = errors.Join(err, r.err, r.closeRecorder(ctx))
	}()
	r.find(ctx)
	r.watched = slices.DeleteFunc(r.watched, func(n movedNumber) bool { return len(n.limits) == 0 })
	switch {
	case len(r.limits) == 0 && r.refused:
		return duty.Refused, nil
	case len(r.limits) == 0, !r.sendInTurn(ctx, 0, 1):
		return "", nil
	case r.movedAgain():
		return duty.Repeated, nil
	}
	raised, err := r.race(ctx, o)
	if raised == duty.Held && r.refused {
		raised = duty.Refused
	}
	return raised, err
}

// find raises each limit with which the request still does its work.
func (r *raisedLimits) find(ctx context.Context) {
	if !r.sendInTurn(ctx, 0) {
		return
	}
	r.watched = r.movedNumbers()
	r.watch()
	for _, n := range r.movedNumbers() {
		for _, column := range n.limits {
			limit := movedNumber{row: n.row, column: column}
			limit.value = math.Ceil(limit.in(n.row.Row) + roomFor*math.Abs(n.step))
			r.raise(ctx, limit, n)
		}
	}
}

// raise keeps a new value of a limit if the number below it still moves.
func (r *raisedLimits) raise(ctx context.Context, limit, below movedNumber) {
	before := r.limits
	r.limits = append(slices.Clip(before), limit)
	isSet := r.sendInTurn(ctx)
	if !isSet {
		r.limits = slices.Concat(before, totalsAbove(limit), []movedNumber{limit})
		isSet = r.sendInTurn(ctx)
	}
	if isSet && r.valueOf(limit) != limit.value { // the store has ignored it
		r.limits = before
		return
	}
	start := r.valueOf(below)
	if isSet && r.sendInTurn(ctx, 0) && r.valueOf(below) != start {
		r.watch()
		return
	}
	r.limits, r.refused = before, r.refused || limit.column == below.column
}

// totalsAbove raises the other numbers of a row that a constraint may keep above a limit.
func totalsAbove(limit movedNumber) (totals []movedNumber) {
	for _, column := range duty.ColumnsBetween(limit.row.Row, limit.in(limit.row.Row), limit.value) {
		if column != limit.column && !slices.Contains(limit.row.Key, column) {
			totals = append(totals, movedNumber{row: limit.row, column: column, value: limit.value})
		}
	}
	return totals
}

func (r *raisedLimits) watch() {
	for i, n := range r.watched {
		r.watched[i].value = r.valueOf(n)
	}
}

func (r *raisedLimits) setAll(ctx context.Context) (err error) {
	for _, limit := range r.limits {
		err = errors.Join(err, r.set(ctx, limit, int64(limit.value)))
	}
	return err
}

// sendInTurn reports whether the store has taken the limits, and the first of some requests has succeeded.
func (r *raisedLimits) sendInTurn(ctx context.Context, order ...int) bool {
	if r.err == nil {
		_, r.err = r.fresh(ctx)
	}
	if r.err != nil || r.setAll(ctx) != nil {
		return false
	}
	var plays []explore.Play
	for _, request := range order {
		plays = append(plays, r.send(ctx, request))
	}
	end, err := r.end(ctx, plays)
	r.undone, r.err = r.requestGroup.undone, err
	return err == nil && (len(order) == 0 || end.Answers[0].IsSuccess())
}

func (n movedNumber) in(row []byte) float64 {
	return gjson.GetBytes(row, gjson.Escape(n.column)).Float()
}

// valueOf is a number at the last end.
func (r *raisedLimits) valueOf(n movedNumber) float64 {
	for _, now := range r.requestGroup.undone {
		if now.Added && rowID(now) == rowID(n.row) {
			return n.in(now.Row)
		}
	}
	return n.in(n.row.Row)
}

// movedAgain reports whether a number has gone further than one execution takes it.
func (r *raisedLimits) movedAgain() bool {
	return slices.ContainsFunc(r.watched, func(n movedNumber) bool { return (r.valueOf(n)-n.value)*n.step > 0 })
}

func (r *raisedLimits) race(ctx context.Context, o explore.Options) (duty.Raised, error) {
	x, s, raised := r.x, r.scenario(), duty.Held
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		c, err := r.fresh(ctx)
		if err != nil {
			return c, err
		}
		return c, r.setAll(ctx)
	}
	s.Judge = func(ctx context.Context, _ explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		_, err := r.end(ctx, plays)
		if err == nil && r.movedAgain() {
			raised = duty.Raced
		}
		return schedule.Outcome{}, errors.Join(err, x.restartExited(ctx))
	}
	if len(x.noSteps()) == 0 {
		o = x.fitted(o, s)
		o.Hurried = true
		searched, err := x.searchWithinLimit(ctx, s, o)
		if err != nil || raised == duty.Held && !searched.Searched() {
			return duty.Unfinished, err
		}
		if len(x.bed.Attached().Unordered()) == 0 {
			return raised, nil
		}
	}
	defer func(was bool) { x.opts.OneProcess = was }(x.opts.OneProcess)
	x.opts.OneProcess = true
	for round := 0; round < rivalRounds && raised == duty.Held; round++ {
		_, err := playFreely(ctx, s)
		if err != nil {
			return "", err
		}
	}
	return raised, nil
}
