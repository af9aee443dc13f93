package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A service may queue its work through a job library. The steps that the library sends by itself pass unheld. A cycle
// begins with the first step of the job's own code, and the library's records say whether work is left.

// withLibraries is Queues of a service that has such a library.
type withLibraries interface {
	Libraries() *joblib.Tracker
	// ForgetExited calls Forget for each process that has exited over a fault.
	ForgetExited()
}

// isOfLibrary reports whether a job library has sent a step by itself.
func (j *jobs) isOfLibrary(s *step.Step) bool {
	return j.libraries.Load().Sends(cmp.Or(s.SQL, s.Keyed))
}

// hasLibrary reports whether a job gets its work from a job library.
func (j *Job) hasLibrary() bool { return j.Queue != "" && !j.Consumes }

// passLibraryStep notes such a step. It waits while its process must take no job.
func (j *jobs) passLibraryStep(ctx context.Context, p *Process, s sighting) {
	j.libraries.Load().NoteClient(p.kind, true)
	for held := true; held && ctx.Err() == nil; {
		j.mu.Lock()
		changed := j.changed
		p.asksForJobs = true
		s.began = time.Now()
		if held = j.muted == p || j.wouldJoinCycle(p, s); !held {
			p.seen, j.underWay[s.raw] = time.Now(), passage{sighting: s, process: p}
			j.transactions = j.transactions || s.inTx
		}
		j.mu.Unlock()
		if held {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

// wouldJoinCycle reports whether the steps of a job that a process takes now would seem to be those of another job,
// which FindJobs watches there. An outbox relay often feeds a worker in its own process. The caller holds mu.
func (j *jobs) wouldJoinCycle(p *Process, s sighting) bool {
	c := p.cycle
	return j.finding && !s.inTx && c != nil && c.watched && c.worked && c.job != nil && !c.job.hasLibrary()
}

// awaitRelayed waits until what a job has queued in a library is held at its first step. Otherwise it would join the
// next cycle of its process.
func (j *jobs) awaitRelayed(ctx context.Context, relay *Job) {
	if j.libraries.Load() == nil || relay.hasLibrary() {
		return
	}
	j.awaitTaken(ctx, j.holdsWork)
}

// awaitQueued is awaitRelayed for what a request has queued, which would join the cycle of a timer in its worker. The
// job may need the connection of that timer, so the wait is short. It reports whether it has waited.
func (j *jobs) awaitQueued(ctx context.Context) bool {
	mayJoin := false
	j.locked(func() {
		mayJoin = !j.holdsWork() && slices.ContainsFunc(j.parked, func(w *parked) bool { return w.process != j.probed && !w.queues })
	})
	if !mayJoin || j.libraries.Load() == nil || j.backlog(ctx) == 0 {
		return false
	}
	j.awaitHeldWork(ctx)
	return true
}

// awaitHeldWork waits until a job of the library is held at its first step, at most for the time that work may take.
func (j *jobs) awaitHeldWork(ctx context.Context) {
	until := time.Now().Add(j.within)
	j.awaitTaken(ctx, func() bool { return j.holdsWork() || time.Now().After(until) })
}

// holdsWork reports whether a step waits that the idle service does not send. The caller holds mu.
func (j *jobs) holdsWork() bool {
	return slices.ContainsFunc(j.parked, func(w *parked) bool { return !j.idleForms[w.form] })
}

// adoptLibraryJob is called while FindJobs holds the first step of a cycle. Work that wakes a process is that of the library.
func (j *jobs) adoptLibraryJob(ctx context.Context, w *parked) {
	libraries := j.libraries.Load()
	var job *Job
	if j.locked(func() { job = j.byEntry(w.process, w.form) }); libraries == nil || job == nil || job.Polls || job.Consumes {
		return
	}
	libraries.NoteHeldJob(ctx)
	j.locked(func() { job.Queue = libraries.Names() })
}

// isRunning reports whether the job of a silent cycle goes on: its library shows more jobs at work than the other
// cycles explain. After a fault, the records may keep a job that no worker has. The caller does not hold mu.
func (j *jobs) isRunning(ctx context.Context, p *Process, c *cycle) (running bool) {
	j.forgetExited()
	recorded := false
	j.locked(func() {
		recorded = p.cycle == c && j.isRecorded(c)
	})
	if !recorded {
		return false
	}
	atWork := j.libraries.Load().Running(ctx)
	j.locked(func() { running = atWork > j.otherJobs(p) || !j.rests(p) })
	return running
}

// isRecorded reports whether the records of a library show if a cycle goes on. The caller holds mu.
func (j *jobs) isRecorded(c *cycle) bool {
	return c.job != nil && c.job.hasLibrary() && !c.dead && !c.troubled && !j.abandoned
}

// noteReport follows a step of a library. If that began after the last step of a job, the records are read at once,
// in place of a wait for silence. They must be able to tell: beside other jobs, they only give a count. The caller holds mu.
func (j *jobs) noteReport(s passage) {
	c := s.process.cycle
	if c == nil || !c.watched || c.underWay > 0 || j.finding || !s.began.After(c.at) {
		return
	}
	c.reported = j.libraries.Load().Leases() && j.otherJobs(s.process) == 0
}

// forgetExited ends the cycles of workers that have exited by themselves. The caller does not hold mu.
func (j *jobs) forgetExited() {
	var queues withLibraries
	j.locked(func() { queues, _ = j.brokers.(withLibraries) })
	if queues != nil {
		queues.ForgetExited()
	}
}

// otherJobs counts the jobs of a library that the stage holds, or follows in other processes than one. The caller holds mu.
func (j *jobs) otherJobs(than *Process) (n int) {
	held := map[*Process]int{}
	for _, w := range j.parked {
		if w.process == than && w.queues { // the library may wait behind this step to record the end
			return math.MaxInt
		}
		job := j.byEntry(w.process, w.form)
		if job != nil && job.hasLibrary() {
			held[w.process]++
		}
		if held[w.process] > 1 { // a pile of held jobs may have all connections of a pool, for which further jobs wait unseen
			return math.MaxInt
		}
		if job == nil || !job.Polls {
			n++
		}
	}
	for _, p := range j.processes {
		if p != than && p.cycle != nil && p.cycle.watched {
			n++
		}
	}
	return n
}

// errOneTaker is ErrNoCycle where the queue may have chosen a process that has a part in the schedule already. After
// leaseAgain, that is the first worker if it fetches ahead. Beside a request, it is a server that takes jobs too.
var errOneTaker = fmt.Errorf("%w", ErrNoCycle)

// leaseTries bounds the tries to bring one job to two workers.
const leaseTries = 6

// withTwoTakers begins a schedule anew while the queue chooses such a process.
func withTwoTakers(ctx context.Context, begin func() (Run, error)) (r Run, err error) {
	for range leaseTries {
		r, err = begin()
		if !errors.Is(err, errOneTaker) || ctx.Err() != nil {
			break
		}
	}
	return r, err
}

// leaseAgain ends the lease of a job that waits in one process, and waits until another process has taken it too.
func (j *jobs) leaseAgain(ctx context.Context, job *Job) {
	var first *Process
	taken := j.awaitTaken(ctx, func() bool {
		if found := j.waiting(job, nil); len(found) > 0 {
			first, j.muted = found[0].process, found[0].process
		}
		return first != nil
	})
	defer j.unmute()
	if !taken {
		return
	}
	j.await(ctx, afterUnknown, func() bool { // a step that is under way could take the job
		for _, s := range j.underWay {
			if s.library && s.process == first {
				return false
			}
		}
		return true
	})
	j.libraries.Load().Release(ctx)
	j.awaitTaken(ctx, func() bool { return len(j.waiting(job, first)) > 0 })
}

// unmute lets each process take jobs again.
func (j *jobs) unmute() {
	j.locked(func() {
		j.muted = nil
		j.notify()
	})
}

// awaitTaken waits until something is true, or until the library has no job left. It calls is with mu held.
func (j *jobs) awaitTaken(ctx context.Context, is func() bool) bool {
	const moment = 20 * time.Millisecond
	for until := time.Now().Add(settlesWithin); ctx.Err() == nil && time.Now().Before(until); {
		if j.await(ctx, moment, is) {
			return true
		}
		if j.backlog(ctx) == 0 {
			break
		}
	}
	return false
}

// worksForLibrary reports whether a process may have a job of a library. The caller holds mu.
func (j *jobs) worksForLibrary(p *Process) bool {
	held := slices.ContainsFunc(j.parked, func(w *parked) bool { return w.process == p })
	return (held || p.cycle != nil) && slices.ContainsFunc(j.all, func(job *Job) bool { return job.hasLibrary() && job.runsIn(p.kind) })
}

// goesOnWith reports whether a step only looks like the entry of a job that is at work. Such a job may claim a key with
// its first step, and set it with its last.
func (c *cycle) goesOnWith(s sighting) bool {
	return c != nil && c.watched && !c.dead && c.job != nil && c.job.hasLibrary() && s.form == c.entry && s.shape != c.shape
}
