package exploration

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
)

// This file finds the totals of a job: the numbers that two requests leave equal, in whichever order their jobs run.

// jobTrials lets the work of each request end before the next one comes.
func (c *requestGroup) jobTrials() *raisedLimits {
	return &raisedLimits{limitSearch: limitSearch{requestGroup: c, worksOff: true}}
}

// findJobRaces has one for each job that can run beside itself. It may have no totals.
func (c *requestGroup) findJobRaces(ctx context.Context) (races []*jobRace, err error) {
	jobs := c.x.jobs.WorkingJobs()
	if !slices.ContainsFunc(jobs, mayOverlap) || !c.x.opts.rivals.OwesPair {
		return nil, nil
	}
	r := c.jobTrials()
	defer func() { err = errors.Join(r.err, r.x.pins.ReleaseRows(ctx)) }()
	if !r.sendUsual(ctx, 0) {
		return nil, nil
	}
	counts := slices.DeleteFunc(r.resizedTables(), func(n movedNumber) bool { return n.In(c.x.notCompared()) })
	totals := r.afterTwo(ctx, slices.Concat(r.movedNumbers(), r.pools(), counts), isContested)
	counts = slices.DeleteFunc(counts, func(n movedNumber) bool { // those that are at their limit already
		return slices.ContainsFunc(totals, func(total movedNumber) bool { return total.place() == n.place() })
	})
	byJob := r.moversOf(ctx, totals, jobs)
	for _, job := range jobs {
		if mayOverlap(job) {
			j := &jobRace{requestGroup: c, job: job, counts: counts}
			j.totals, j.unproven = r.prove(ctx, byJob[job])
			races = append(races, j)
		}
	}
	return races, nil
}

// sendUsual is sendInTurn. From unchanged data, the first request is known to succeed. If it fails, the trial shows nothing.
func (r *raisedLimits) sendUsual(ctx context.Context, order ...int) bool {
	succeeded := r.sendInTurn(ctx, order...)
	if !succeeded {
		r.noteFailedTrial(ctx)
	}
	return succeeded
}

func (r *raisedLimits) noteFailedTrial(ctx context.Context) {
	if r.goesOn(ctx) && len(r.limits) == 0 && !r.atLimit {
		r.jobGaps = append(r.jobGaps, duty.Gap{Obstacle: duty.FailedTrial})
	}
}

// bothSucceed sends two requests in turn. The second may fail by chance, so a refusal counts only if it comes again.
// A rate limit does not show whether the service has room for both.
func (r *raisedLimits) bothSucceed(ctx context.Context, first, second int) bool {
	for range 2 {
		if !r.sendUsual(ctx, first, second) {
			return false
		}
		if r.answers[1].IsSuccess() {
			return true
		}
	}
	if r.answers[1].Status == http.StatusTooManyRequests {
		r.noteFailedTrial(ctx)
	}
	return false
}

// mayOverlap is false for a lone poller, which takes one piece of work after the other.
func mayOverlap(job *explore.Job) bool { return !job.Polls || job.Instances > 1 }

// pools has each table in which a row has left its state.
func (r *raisedLimits) pools() (pools []movedNumber) {
	for old, now := range updatesIn(r.undone) {
		n := movedNumber{kind: freeRows, row: old, state: r.usedUp(old, duty.TransitionIn(old.Row, now, nil).States, nil)}
		n.Table, n.Is = old.Table, n.freedBy(r.undone)
		if n.Step() < 0 && !slices.ContainsFunc(pools, func(p movedNumber) bool { return p.Table == n.Table }) {
			pools = append(pools, n)
		}
	}
	return pools
}

// isContested takes a number after two requests. Rows count if each request takes its own, or only one may add any.
func isContested(n movedNumber) bool {
	switch {
	case n.kind == inColumn:
		return true
	case n.Step() < 0:
		return isNear(n.value, 2*n.Step())
	}
	return isNear(n.value, n.Step())
}

// afterTwo gives numbers their values after two successes. It keeps those that fit, and that both orders leave equal.
func (r *raisedLimits) afterTwo(ctx context.Context, numbers []movedNumber, fits func(movedNumber) bool) (kept []movedNumber) {
	if len(numbers) == 0 || !r.bothSucceed(ctx, 0, 1) {
		return nil
	}
	for _, n := range numbers {
		n.value = r.valueOf(n)
		if fits(n) {
			kept = append(kept, n)
		}
	}
	if len(kept) == 0 || !r.bothSucceed(ctx, 1, 0) {
		return nil
	}
	return slices.DeleteFunc(kept, r.differs)
}

// moversOf gives each number to the last job before which it lacks its final value. One that cannot be read goes to all.
func (r *raisedLimits) moversOf(ctx context.Context, numbers []movedNumber, jobs []*explore.Job) map[*explore.Job][]movedNumber {
	if len(numbers) == 0 {
		return nil
	}
	rows := r.freshRows(ctx)
	if rows == nil {
		return nil
	}
	r.requestGroup.send(ctx, 0)
	byJob, last := map[*explore.Job][]movedNumber{}, make([]*explore.Job, len(numbers))
	for _, job := range jobs {
		r.x.jobs.HoldBefore(ctx, job)
		for i, n := range numbers {
			switch value, known := n.current(ctx, rows); {
			case !known:
				byJob[job] = append(byJob[job], n)
			case !isNear(value, n.Is):
				last[i] = job
			}
		}
	}
	for i, job := range last {
		byJob[job] = append(byJob[job], numbers[i])
	}
	_, r.err = r.end(ctx, nil)
	return byJob
}

// prove keeps a column only if an execution moves it from any value. Any other may hold the id of the last operation.
// One that the test cannot set is unproven.
func (r *raisedLimits) prove(ctx context.Context, numbers []movedNumber) (totals, unproven []movedNumber) {
	for _, n := range numbers {
		adds, wasSet := r.addsTo(ctx, n)
		if !wasSet { // a constraint may tie it to the others
			n.tied = n.othersInRow(numbers)
			adds, wasSet = r.addsTo(ctx, n)
		}
		switch {
		case adds:
			totals = append(totals, n)
		case !wasSet:
			unproven = append(unproven, n)
		}
	}
	return totals, unproven
}

func (r *raisedLimits) addsTo(ctx context.Context, n movedNumber) (adds, wasSet bool) {
	if n.kind != inColumn {
		return true, true
	}
	for _, value := range []float64{n.Was - n.Step(), n.Is} {
		a := r.attempt(ctx, n, n.at(value))
		if a.set && isNear(a.to, value+n.Step()) {
			return true, true
		}
		wasSet = wasSet || a.set
	}
	return false, wasSet
}

func (n movedNumber) othersInRow(numbers []movedNumber) (others []duty.Move) {
	for _, other := range numbers {
		if other.kind == inColumn && other.Column != n.Column && rowID(other.row) == rowID(n.row) {
			others = append(others, other.Move)
		}
	}
	return others
}
