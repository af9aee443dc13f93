package compete

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// This file races the jobs of two different requests. A total is a limit whose level after two jobs does not depend on
// their order, such as a stock from which each takes 3. A race must leave that level too.

// manyJobs bounds the operations in a row towards a limit that only jobs look at.
const manyJobs = 128

// jobRaces has the jobs that can run beside themselves.
type jobRaces struct {
	*session
	pair    Trial
	jobs    []jobTotals
	growing []limit // the tables and arrays to which each job adds
}

// jobTotals is a job with the totals that it moves, each with its level after two requests in turn.
type jobTotals struct {
	job      *explore.Job
	totals   []reading
	unproven []reading // numbers that the test cannot set; a wrong value leaves a gap, and no finding
}

func (j *jobRaces) raceForTotals(ctx context.Context) {
	for _, job := range j.jobs {
		j.raceJob(ctx, j.pair, job)
	}
}

// raceAtLimitsOfTotals brings one limit near at a time, since a guarded limit would hide the others.
func (j *jobRaces) raceAtLimitsOfTotals(ctx context.Context) {
	if !j.service.mayEditTotals() {
		return
	}
	for _, job := range j.jobs {
		raced := map[string]bool{} // tied numbers reach their limit by the same edit
		for _, total := range job.totals {
			watched := []limit{total.limit}
			near, found := experiment{j.session, watched}.search(ctx, total.narrow(j.pair))
			if !found || raced[near.key()] {
				continue
			}
			raced[near.key()] = true
			totals := j.inEitherOrder(ctx, near.Trial, j.afterTwo(ctx, near.Trial, watched))
			if len(totals) > 0 {
				j.assume(near)
				j.raceJob(ctx, near.Trial, jobTotals{job: job.job, totals: totals})
			}
		}
	}
}

// raceWhenNearlyFull fills a table or an array until only one more job can add to it.
func (j *jobRaces) raceWhenNearlyFull(ctx context.Context) {
	if len(j.growing) == 0 || !j.Itself || !j.service.mayEditTotals() {
		return
	}
	approaches := j.amounts(ctx, j.pair, j.run(ctx, j.pair.sending(0)).Rows)
	if j.service.Target.Rewind != "" && j.service.Allowance == 0 { // the test writes that field when it meets a limit
		approaches = append(approaches, filling(j.pair, fewOperations), filling(j.pair, manyJobs))
	}
	near, found := experiment{j.session, j.growing}.search(ctx, approaches...)
	if !found {
		return
	}
	pair := j.beginAt(ctx, near)
	limits := j.limitsIn(j.run(ctx, pair.sending(0)).Rows)
	full := slices.DeleteFunc(j.afterTwo(ctx, pair, limits), func(r reading) bool {
		hasGrown := slices.ContainsFunc(j.growing, func(l limit) bool { return l.usage().name == r.usage().name })
		return !hasGrown || stepsTo(r) != 1
	})
	full = j.inEitherOrder(ctx, pair, full)
	for _, job := range slices.Backward(j.jobs) {
		j.raceJob(ctx, pair, jobTotals{job: job.job, totals: full})
	}
}

func (j *jobRaces) raceJob(ctx context.Context, t Trial, job jobTotals) {
	race := JobRace{Job: job.job}
	for _, r := range slices.Concat(job.totals, job.unproven) {
		race.Places = append(race.Places, r.usage().name)
	}
	race.Wrong = func(c Changes) string {
		wrong, doubtful := firstDiffering(job.totals, c), firstDiffering(job.unproven, c)
		if wrong == "" && doubtful != "" {
			j.noteGap(duty.UnprovenTotal, doubtful)
		}
		return wrong
	}
	if len(race.Places) > 0 {
		j.raceJobs(ctx, t, race)
	}
}

func firstDiffering(readings []reading, c Changes) (name string) {
	for _, r := range readings {
		if r.differsIn(c) {
			return r.usage().name
		}
	}
	return ""
}

// stepsTo counts the executions that lead from the usual data to a reading.
func stepsTo(r reading) float64 { return r.usage().steps(r.usage().Was, r.want) }

// afterTwo reads some limits after both requests and their jobs. It returns nil unless both requests succeed.
func (j *jobRaces) afterTwo(ctx context.Context, pair Trial, limits []limit) []reading {
	if len(limits) == 0 {
		return nil
	}
	rows, succeeded := j.sendBoth(ctx, pair.sending(0, 1))
	if !succeeded {
		return nil
	}
	return readAll(limits, rows)
}

// inEitherOrder keeps the readings that also hold if the second request comes first.
func (j *jobRaces) inEitherOrder(ctx context.Context, pair Trial, readings []reading) []reading {
	if len(readings) == 0 {
		return nil
	}
	rows, succeeded := j.sendBoth(ctx, pair.sending(1, 0))
	return slices.DeleteFunc(readings, func(r reading) bool { return !succeeded || r.differsIn(rows) })
}

// sendBoth plays a trial of two requests. The second may fail by chance, so a failure counts only if it comes again.
func (j *jobRaces) sendBoth(ctx context.Context, t Trial) (_ Changes, succeeded bool) {
	r := j.run(ctx, t)
	if r.successes() == 1 {
		r = j.runAgain(ctx, t)
	}
	if !r.succeeded() || j.isRateLimited(r) {
		j.noteFailure(ctx, t)
	}
	return r.Rows, r.successes() == 2
}

// noteFailure leaves a gap if a request has failed that is known to succeed from the usual data.
func (j *jobRaces) noteFailure(ctx context.Context, t Trial) {
	if j.goesOn(ctx) && len(t.Edits) == 0 && !j.atLimit {
		j.noteGap(duty.FailedTrial, "")
	}
}
