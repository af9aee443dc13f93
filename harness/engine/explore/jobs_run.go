package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// startsWithin is how much longer a job may take to look for work, because its process was started again.
const startsWithin = 20 * time.Second

// Wait says how long RunJobs waits.
type Wait struct {
	Expected bool          // a request has succeeded, so its work must come
	Within   time.Duration // that work may take, after the last that was done
	AtLeast  time.Duration // jobs get in any case, because they may repeat work
}

// Work is how far the jobs have come with the work of the current key.
type Work int

// The states of that work.
const (
	WorkDone       Work = iota // or none was expected
	WorkNotBegun               // no job has found any
	WorkUnfinished             // a job has taken it up, and has not saved all that it usually saves
	WorkQueued                 // a message is still unsettled
)

// RunJobs runs one cycle at a time until the jobs find no more work, and then lets them run freely.
func (s *Stage) RunJobs(ctx context.Context, wait Wait) (work Work) {
	j := &s.jobs
	defer j.drive()()
	defer j.locked(func() {
		j.dirty = false
		if work != WorkQueued && wait.Expected && !j.isSaved() {
			if work = WorkNotBegun; j.started {
				work = WorkUnfinished
			}
		}
		j.resume()
	})
	clean := false
	j.locked(func() { clean = !j.dirty && wait.AtLeast == 0 && (!wait.Expected || j.isComplete()) })
	if !clean || j.backlog(ctx) > 0 {
		if j.runUntilIdle(ctx, wait, nil); j.backlog(ctx) > 0 {
			return WorkQueued
		}
	}
	return work
}

// isComplete reports whether all the usual work of a request was committed. The caller holds mu.
func (j *jobs) isComplete() bool {
	return !slices.ContainsFunc(j.expected, func(form string) bool { return j.done[form] == 0 })
}

// isSaved is isComplete without the calls: a service may decide never to repeat one.
func (j *jobs) isSaved() bool {
	return !slices.ContainsFunc(j.expected, func(form string) bool { return j.done[form] == 0 && !isCallForm(form) })
}

// runUntilIdle runs cycles until each working job has looked for work in vain. If before is set, only the jobs run
// whose work precedes that job's.
func (j *jobs) runUntilIdle(ctx context.Context, wait Wait, before *Job) {
	var working []*Job
	j.pause(ctx)
	j.locked(func() {
		for _, job := range j.all {
			if job == before {
				break
			}
			if job.Works || job.Queue != "" {
				working = append(working, job)
			}
		}
	})
	began, last, idle := time.Now(), time.Now(), map[*Job]bool{}
	helped := map[*Job]bool{} // other jobs that have saved something; only the first time can bring the work nearer
	consumed := false         // the last cycle has shown its own end
	for skip := j.skippingRestarts(&began, &last); time.Since(began) < mostWaits*wait.Within+startsWithin; skip() {
		var w *parked
		var c *cycle
		prepared, retries, looked := false, false, time.Now()
		j.await(ctx, time.Until(last.Add(wait.Within+wait.AtLeast+startsWithin)), func() bool {
			lacks := wait.Expected && !j.isComplete() && time.Since(last) < wait.Within || time.Since(began) < wait.AtLeast
			for _, next := range j.parked {
				job := j.byEntry(next.process, next.form)
				if lacks || job == nil || slices.Contains(working, job) && !(job.Polls && idle[job]) {
					w, c = next, j.start(next, -1)
					return true
				}
			}
			prepared = before != nil && (before.Queue == "" || len(j.waiting(before, nil)) > 0)
			retries = lacks && !j.abandoned && j.libraries.Load() != nil && time.Since(looked) > afterLast
			return j.abandoned || retries || !lacks && j.haveLooked(working, idle, last, consumed)
		})
		if w == nil && retries && ctx.Err() == nil {
			j.backlog(ctx) // makes a retry due
			continue
		}
		if w == nil {
			if !prepared && j.awaitMessage(ctx, last) || j.forgetAbandoned() {
				continue
			}
			return
		}
		worked := j.finish(ctx, w.process, c)
		j.locked(func() {
			consumed = w.isDelivery() || c.reported && j.isRecorded(c)
			if c.job != nil && (worked || c.job.Queue != "") {
				if clear(idle); !helped[c.job] {
					last, helped[c.job] = time.Now(), !slices.Contains(working, c.job)
				}
			} else if c.job != nil && !c.job.isStale(w.owner.began) {
				idle[c.job] = true
			}
		})
	}
}

// haveLooked reports whether jobs that poll have found no work, and others have had the time to wake. After a
// consumer's cycle, the backlog says whether another one follows.
func (j *jobs) haveLooked(working []*Job, idle map[*Job]bool, last time.Time, consumed bool) bool {
	for _, job := range working {
		if job.Queue != "" && consumed {
			continue
		}
		if job.Polls && !idle[job] || !job.Polls && time.Since(last) < afterLast {
			return false
		}
	}
	return j.requestsAreOver()
}

// waiting lists the first parked entry of a job in each process, except one. The caller holds mu.
func (j *jobs) waiting(job *Job, except *Process) (found []*parked) {
	for _, p := range j.processes {
		at := slices.IndexFunc(j.parked, func(w *parked) bool { return w.process == p && j.byEntry(p, w.form) == job })
		if at >= 0 && p != except {
			found = append(found, j.parked[at])
		}
	}
	return found
}

// PrepareJob follows a request that was sent while the jobs were paused. It brings the work to where a job finds it.
func (s *Stage) PrepareJob(ctx context.Context, job *Job) {
	j := &s.jobs
	defer j.drive()()
	if job.Works {
		j.runUntilIdle(ctx, Wait{Within: j.within}, job)
	}
	for job.Timed {
		var w *parked
		var c *cycle
		j.await(ctx, job.delay+j.within, func() bool {
			for _, next := range j.parked {
				if j.byEntry(next.process, next.form) == job && next.owner.began.Before(job.fed.Add(job.early)) {
					w, c = next, j.start(next, -1)
					return true
				}
			}
			return time.Since(job.fed) >= job.delay
		})
		if w == nil {
			return
		}
		j.finish(ctx, w.process, c)
	}
}

// ErrNoCycle says that a job did not look for work in time.
var ErrNoCycle = errors.New("the job did not run in time")

// What a job answers in a schedule.
const (
	Worked = schedule.Worked
	Idled  = "found no work"
)

// startJobs lets each actor that is a job begin a cycle, in a process that gets no request of the schedule.
func (r *scheduleRun) startJobs(ctx context.Context) error {
	j, actors := &r.stage.jobs, r.scenario.Actors
	first := slices.IndexFunc(actors, func(a Actor) bool { return a.Job != nil })
	if first < 0 {
		return nil
	}
	if at := r.time(); at > first {
		actors = actors[:at]
	}
	job, within := actors[first].Job, 2*j.within
	if job.Works && (job.Polls || first == 0 && len(actors) == 1) { // its cycle must come
		within += startsWithin
	}
	missed := ErrNoCycle
	switch {
	case !job.hasLibrary():
	case len(actors)-first > 1 && !r.scenario.ownWork:
		j.leaseAgain(ctx, job)
		missed = errOneTaker
	case first > 0:
		missed = errOneTaker
	}
	var except *Process
	started := j.await(ctx, within, func() bool {
		if first > 0 {
			except = j.processes[0]
		}
		found := j.waiting(job, except)
		if len(found) < len(actors)-first {
			return false
		}
		if found[0].isRedelivery() { // the first delivery is the first actor
			slices.Reverse(found)
		}
		for i := first; i < len(actors); i++ {
			w := found[i-first]
			r.actors[i].process, r.actors[i].cycle = w.process, j.start(w, i)
			r.stage.acting.Store(w.process)
		}
		return true
	})
	if !started {
		return errors.Join(ctx.Err(), fmt.Errorf("%w: %s", missed, job.Entry))
	}
	return nil
}

// act plays an actor until it has its answer.
func (r *scheduleRun) act(ctx context.Context, i int) Play {
	a := r.actors[i]
	switch {
	case a.cycle == nil:
		return r.scenario.Actors[i].Act(ctx, r.c)
	case r.stage.jobs.finish(ctx, a.process, a.cycle):
		return Play{Answer: schedule.Answer{Class: Worked}}
	}
	return Play{Answer: schedule.Answer{Class: Idled}}
}

// ActingProcess is the process of the job that a schedule has started last; nil if there was none.
func (s *Stage) ActingProcess() *Process { return s.acting.Load() }

func waitsForJobs(system System) bool {
	s, ok := system.(stageSystem)
	return ok && (s.stage.FollowsWork() || slices.ContainsFunc(s.scenario.Actors, func(a Actor) bool { return a.Job != nil }))
}
