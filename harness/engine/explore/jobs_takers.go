package explore

import (
	"context"
	"slices"
)

// Processes of several kinds may take their jobs from one queue, as a worker does beside a server with a worker of its
// own. The library chooses among them, so they have one job together.

// runsIn reports whether processes of a kind are known to run a job. The caller holds mu.
func (j *Job) runsIn(kind string) bool { return j.Kind == kind || slices.Contains(j.others, kind) }

// takers counts the processes that run a job. The caller holds mu.
func (j *jobs) takers(job *Job) (n int) {
	for _, p := range j.processes {
		if job.runsIn(p.kind) {
			n++
		}
	}
	return n
}

// noteTaker takes the first step of a cycle in a process that has no request. The caller holds mu.
func (j *jobs) noteTaker(p *Process, form string) {
	at := slices.IndexFunc(j.all, func(job *Job) bool { return job.form == form && job.hasLibrary() })
	if at < 0 || !p.asksForJobs || j.byEntry(p, form) != nil {
		return
	}
	job := j.all[at]
	job.others = slices.Concat(job.others, []string{job.Kind, p.kind}) // other stages may have a copy
	if j.finding {
		first := slices.IndexFunc(j.processes, func(p *Process) bool { return job.runsIn(p.kind) })
		job.Kind = j.processes[first].kind // the same in each start
	}
}

// noteLateTaker takes the first step of a transaction in any process. A server may begin to ask for jobs only after FindJobs,
// and both servers of a race have requests. So no idle server would show that their kind runs the job. A step that
// requests send too shows nothing. The caller holds mu.
func (j *jobs) noteLateTaker(p *Process, form string) {
	if j.ordered && !j.finding && !slices.Contains(j.askers, p.kind) && !j.ofRequests[form] {
		j.noteTaker(p, form)
	}
}

// noteAskers ends FindJobs. The caller holds mu.
func (j *jobs) noteAskers() {
	j.askers = nil
	for _, p := range j.processes {
		if p.asksForJobs {
			j.askers = append(j.askers, p.kind)
		}
	}
}

// mayLackTaker reports whether a process asks a library for work, and its kind has not been seen to get any.
func (j *jobs) mayLackTaker(seen workSeen) (may bool) {
	j.locked(func() {
		queued := slices.DeleteFunc(slices.Clone(seen.jobs), func(job *Job) bool { return !job.hasLibrary() })
		may = len(queued) > 0 && slices.ContainsFunc(j.processes, func(p *Process) bool {
			return p.asksForJobs && !slices.ContainsFunc(queued, func(job *Job) bool { return job.runsIn(p.kind) })
		})
	})
	return may
}

// leaveToOthers keeps the process of a probe from taking its job, until another one has it. Servers that look for work
// at the same interval keep their order, so the first may get every job. It reports whether it has waited.
func (j *jobs) leaveToOthers(ctx context.Context) bool {
	mayTake := false
	j.locked(func() {
		mayTake = slices.ContainsFunc(j.processes, func(p *Process) bool { return p != j.probed && p.asksForJobs })
		if mayTake {
			j.muted = j.probed
		}
	})
	if !mayTake {
		return false
	}
	defer j.unmute()
	j.awaitHeldWork(ctx)
	return true
}

// probeAgain returns the work of a further request. It sends some more while another kind of process may get its turn.
func (j *jobs) probeAgain(ctx context.Context, probe Probe, first workSeen) (workSeen, error) {
	seen, err := j.probe(ctx, probe, &first)
	for n := 0; n < libraryProbes && err == nil && (len(seen.jobs) > 0 || seen.tail > 0) && j.mayLackTaker(first); n++ {
		seen, err = j.probe(ctx, probe, &first)
	}
	return seen, err
}

// NeedsTwoOf names the kind of processes of which a scenario needs two, since they alone run its two jobs; "" for none.
func NeedsTwoOf(stage *Stage, s Scenario) (kind string) {
	if len(s.Actors) < 2 || s.Actors[0].Job == nil || s.Actors[1].Job == nil {
		return ""
	}
	stage.jobs.locked(func() {
		if job := s.Actors[0].Job; len(job.others) == 0 {
			kind = job.Kind
		}
	})
	return kind
}
