package compete

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

// This file finds the totals of each job, for jobs.go.

func (s *session) findJobRaces(ctx context.Context, pair Trial) *jobRaces {
	pair.AwaitJobs = true
	j := &jobRaces{session: s, pair: pair}
	if !s.RacesJobs || !slices.ContainsFunc(s.service.Jobs, mayOverlap) {
		return j
	}
	first := s.run(ctx, pair.sending(0))
	if !first.succeeded() {
		j.noteFailure(ctx, pair)
		return j
	}
	var shared []reading
	for _, r := range j.afterTwo(ctx, pair, s.limitsIn(first.Rows)) {
		if r.isShared(stepsTo(r)) {
			shared = append(shared, r)
		}
		if r.usage().Step() > 0 && stepsTo(r) >= 2 && r.narrow(pair).at == nil {
			j.growing = append(j.growing, r.limit)
		}
	}
	byJob := j.assignToJobs(ctx, j.inEitherOrder(ctx, pair, shared))
	for _, job := range s.service.Jobs {
		if mayOverlap(job) {
			j.jobs = append(j.jobs, j.proveTotals(ctx, job, byJob[job]))
		}
	}
	return j
}

// mayOverlap is false for a lone poller, which takes one piece of work after the other.
func mayOverlap(job *explore.Job) bool { return !job.Polls || job.Instances > 1 }

// assignToJobs gives each counter to the last job before which it lacks its final value. A total that cannot be read
// between the jobs goes to all of them.
func (j *jobRaces) assignToJobs(ctx context.Context, totals []reading) map[*explore.Job][]reading {
	if len(totals) == 0 || !j.mayPlay(ctx) {
		return nil
	}
	byJob := map[*explore.Job][]reading{}
	last := make([]*explore.Job, len(totals))
	j.err = j.runner.TraceJobs(ctx, func(rows Rows, job *explore.Job) {
		for i, total := range totals {
			value, known := 0.0, false
			if c, canBeRead := total.limit.(counter); canBeRead {
				value, known = c.read(ctx, rows)
			}
			switch {
			case !known:
				byJob[job] = append(byJob[job], total)
			case !isNear(value, total.usage().Is):
				last[i] = job
			}
		}
	})
	for i, job := range last {
		byJob[job] = append(byJob[job], totals[i])
	}
	return byJob
}

// proveTotals keeps a counter only if a job moves it from any level. Another number may be the id of the last order.
func (j *jobRaces) proveTotals(ctx context.Context, job *explore.Job, candidates []reading) jobTotals {
	proved := jobTotals{job: job}
	for _, r := range candidates {
		c, canBeSet := r.limit.(counter)
		if !canBeSet {
			proved.totals = append(proved.totals, r)
			continue
		}
		adds, wasSet := j.addsTo(ctx, c)
		if !wasSet {
			c = c.tiedTo(candidates)
			adds, wasSet = j.addsTo(ctx, c)
		}
		switch {
		case adds:
			proved.totals = append(proved.totals, reading{c, r.want})
		case !wasSet:
			proved.unproven = append(proved.unproven, r)
		}
	}
	return proved
}

func (j *jobRaces) addsTo(ctx context.Context, c counter) (adds, wasSet bool) {
	u := c.usage()
	for _, level := range []float64{u.after(-1), u.Is} {
		m := j.moveFrom(ctx, j.pair.with(c.set(level)), reading{c, level})
		if m.edited && isNear(m.to, level+u.Step()) {
			return true, true
		}
		wasSet = wasSet || m.edited
	}
	return false, wasSet
}
