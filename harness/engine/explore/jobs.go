package explore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Job is work that processes do without a request: a timer, an outbox relay, a queue worker. Each of its cycles begins
// with the same step, its entry. Holding that step pauses the job, so that a schedule decides when it runs.
type Job struct {
	Entry     string // text of that step
	Kind      string // of its processes
	Works     bool   // it does work that requests leave
	Polls     bool   // it also runs while there is no work; otherwise work wakes it
	Instances int    // processes that look at the same work
	// Timed says that a cycle finds only the work that was due when it began.
	Timed bool
	// Free says that it is never paused: it does no work for requests, and other commands to Redis would wait behind it.
	Free bool
	// Consumes says that its entry is the delivery of a message of Queue, which the service has published. Otherwise
	// Queue names the job library from which it gets its work, if there is one.
	Consumes bool
	Queue    string
	Saves    bool // its work changes a store

	form   string
	others []string      // all kinds of processes that run it, if there are several
	queues bool          // see sighting
	idled  bool          // a cycle has saved nothing while FindJobs watched
	forms  []string      // of all its steps
	delay  time.Duration // after which new work is due for certain
	early  time.Duration // until which it is not
	fed    time.Time     // of the last commit that may have left it work
}

// ID names a job in another start of the same service.
func (j *Job) ID() string { return redact.Digest(j.Kind + " " + j.form) }

// isStale reports whether a cycle that began at some time may miss work that is there.
func (j *Job) isStale(began time.Time) bool { return j.Timed && began.Before(j.fed.Add(j.delay)) }

// jobs is what a stage knows of the steps that no request sends.
type jobs struct {
	active    atomic.Bool                    // there are such steps, or they are looked for
	libraries atomic.Pointer[joblib.Tracker] // nil unless the service has a job library
	sleeps    atomic.Int64                   // see ExpectSleeps

	restarting atomic.Int64 // the time.Duration of all restarts of processes that had exited

	mu        sync.Mutex // guards the following, and parts of each Process
	changed   chan struct{}
	processes []*Process
	underWay  map[any]passage

	recording bool
	log       []logged
	finding   bool
	probed    *Process // gets the requests meanwhile
	answered  bool     // its request has its answer
	findings

	brokers   Queues   // nil unless the service feeds a queue of its own
	abandoned bool     // a consumer has left a message unsettled
	muted     *Process // takes no job from its library now

	paused, pausing bool
	drivers         int // callers that decide when jobs run
	parked          []*parked
	asking          *asking // nil outside JobsAskAgain

	lastForm    string    // of the last step of the request of FindJobs
	busyUntil   time.Time // until which a request may still send a step
	resting     []pausedRequest
	lastRequest time.Time      // end of the last step of a request
	dirty       bool           // something was committed since the jobs last found no work
	started     bool           // a job has taken up work of the current request
	done        map[string]int // by form, its commits for the current request
}

// findings are what RecordBackground and FindJobs find out.
type findings struct {
	idleForms    map[string]bool
	idleKeys     map[string]bool // see keyOf
	transactions bool            // the idle service begins some
	period       time.Duration   // the longest time between two idle cycles
	passing      map[string]bool // forms that pass unheld while they touch nothing that others touch
	blocking     map[string]bool // forms of commands with which jobs wait in Redis

	followed   map[string]bool // idle forms that another one has followed at once
	free       map[string]bool // forms of jobs that are Free
	ordered    bool            // jobs can be paused
	within     time.Duration   // that work may take
	all        []*Job          // those that do work come first, in the order of that work
	askers     []string        // the kinds of processes that have asked a library for work
	jobForms   map[string]bool
	ofRequests map[string]bool          // forms that a request has sent while FindJobs ran
	gaps       map[string]time.Duration // by key, the longest time until the next step; 0 if none came
	expected   []string                 // forms that the work of one request commits
	timesDone  map[string]int           // how often it commits each of them
	pauses     pauses
	afterPause map[string]string // by the form of a step, that of the step which has followed after the answer
	tail       time.Duration     // longest gap in what a request does after its answer
}

func (j *jobs) init() {
	j.pauses, j.afterPause = pauses{}, map[string]string{}
	j.changed, j.underWay, j.gaps = make(chan struct{}), map[any]passage{}, map[string]time.Duration{}
	j.idleForms, j.idleKeys, j.jobForms = map[string]bool{}, map[string]bool{}, map[string]bool{}
	j.followed, j.free, j.ofRequests = map[string]bool{}, map[string]bool{}, map[string]bool{}
	j.passing, j.blocking, j.done = map[string]bool{}, map[string]bool{}, map[string]int{}
}

// parked is the entry of a cycle that waits.
type parked struct {
	sighting
	process *Process
	owner   *ownership
	release chan struct{}
}

func (j *jobs) notify() {
	close(j.changed)
	j.changed = make(chan struct{})
}

// await waits until something is true, or for a time. It calls is with mu held.
func (j *jobs) await(ctx context.Context, within time.Duration, is func() bool) bool {
	tick := time.NewTicker(afterLast / 3)
	defer tick.Stop()
	for until := time.Now().Add(within); ; {
		j.mu.Lock()
		done, changed := is(), j.changed
		j.mu.Unlock()
		if done || ctx.Err() != nil || time.Now().After(until) {
			return done
		}
		select {
		case <-changed:
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

func (j *jobs) locked(do func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	do()
}

func (j *jobs) byEntry(p *Process, form string) *Job {
	for _, job := range j.all {
		if job.form == form && job.runsIn(p.kind) {
			return job
		}
	}
	return nil
}

// continues reports whether a statement belongs to a cycle that began before FindJobs paused the jobs. As the entry of
// another job it would cut that cycle in two, and neither half would do the work each time.
func (j *jobs) continues(p *Process, form string, now time.Time) bool {
	if p.cycle == nil {
		return j.followed[p.passed] && j.idleForms[form] && form != p.passed && now.Sub(p.passedAt) < afterLast
	}
	job := j.byEntry(p, p.cycle.entry)
	return j.pausing && job != nil && slices.Contains(job.forms, form)
}

// parksAll reports whether a process has no request now, so that any new step of it begins a cycle.
func (j *jobs) parksAll(p *Process) bool {
	switch {
	case j.finding:
		return p != j.probed
	case j.pausing, p.called.Load():
		return false
	}
	return p.ownedBy() == Unowned && (p.kind != j.processes[0].kind || p.stage.holding.Load())
}

func (j *jobs) addParked(p *Process, s sighting, o *ownership) *parked {
	j.noteTaker(p, s.form)
	switch c := p.cycle; {
	case j.byEntry(p, s.form) != nil:
	case j.finding:
		job := &Job{Entry: schedule.OneLine(s.text), Kind: p.kind, Polls: j.idleForms[s.form], form: s.form, queues: s.queues}
		if m := j.ownMessage(s); m != nil {
			job.Consumes, job.Queue, job.Polls = true, m.Queue, false
		}
		j.all = append(j.all, job)
	case c != nil && !c.dead && j.jobForms[s.form]: // its cycle was taken to be over
		j.gaps[c.last] = max(j.gaps[c.last], min(time.Since(c.at), afterInner))
	}
	w := &parked{s, p, o, make(chan struct{})}
	j.parked = append(j.parked, w)
	return w
}

func (j *jobs) unpark(w *parked) {
	j.parked = slices.DeleteFunc(j.parked, func(other *parked) bool { return other == w })
	close(w.release)
}

// park keeps the entry of a cycle waiting. Outside a schedule, it lets all jobs go on if a request may wait for them.
// It returns false if the client has gone meanwhile.
func (s *Stage) park(ctx context.Context, w *parked) (alive bool) {
	j := &s.jobs
	step.SetAside(ctx)
	tick := time.NewTicker(defaultQuiet)
	defer tick.Stop()
	for {
		select {
		case <-w.release:
			return true
		case <-ctx.Done():
			j.locked(func() {
				if job := j.byEntry(w.process, w.form); slices.Contains(j.parked, w) {
					j.started = j.started || job != nil && !job.Polls // its process had taken the work
					j.unpark(w)
				}
			})
			return errors.Is(context.Cause(ctx), wire.ErrCanceled)
		case <-tick.C:
			j.locked(func() {
				if j.drivers == 0 && !s.holding.Load() && time.Since(j.lastRequest) > defaultQuiet+j.asleep() {
					j.resume()
				}
			})
		}
	}
}

// pause lets the cycles that run come to their ends, and keeps new ones waiting.
func (j *jobs) pause(ctx context.Context) {
	j.locked(func() { j.pausing, j.paused, j.lastRequest = !j.paused, true, time.Now() })
	j.await(ctx, afterOpen, func() bool {
		return !slices.ContainsFunc(j.processes, func(p *Process) bool { return !j.rests(p) })
	})
	j.locked(func() { j.pausing = false })
}

// resume lets all jobs run freely. The caller holds mu.
func (j *jobs) resume() {
	j.paused = false
	for _, w := range slices.Clone(j.parked) {
		if c := w.process.cycle; c == nil || !c.watched {
			w.process.cycle = newCycle(nil, w.form)
			w.owner.cycle = w.process.cycle
			w.owner.cycle.enter(j, time.Now(), w.sighting)
		}
		j.unpark(w)
	}
}

// drive keeps jobs paused until the returned function is called.
func (j *jobs) drive() (done func()) {
	j.locked(func() { j.drivers++ })
	return func() { j.locked(func() { j.drivers-- }) }
}

// noteCommit notes what a transaction has written. The caller holds mu.
func (j *jobs) noteCommit(o *ownership, now time.Time) {
	if len(o.wrote) == 0 {
		return
	}
	j.dirty = true
	for _, form := range o.wrote {
		j.done[form]++
	}
	if c := o.cycle; c != nil {
		c.saved, j.started = true, true
	}
	for _, job := range j.all {
		if o.cycle == nil || o.cycle.entry != job.form {
			job.fed = now
		}
	}
}

// Jobs lists the jobs that touch what requests or their follow-up work touch. It is empty before FindJobs.
func (s *Stage) Jobs() []*Job {
	s.jobs.mu.Lock()
	defer s.jobs.mu.Unlock()
	return slices.Clone(s.jobs.all)
}

// OrdersJobs reports whether FindJobs has brought the background work under the control of the stage.
func (s *Stage) OrdersJobs() (ordered bool) {
	s.jobs.locked(func() { ordered = s.jobs.ordered })
	return ordered
}

// FollowsWork reports whether FindJobs has seen the work that follows a request, so that RunJobs can tell its end.
func (s *Stage) FollowsWork() (follows bool) {
	j := &s.jobs
	j.locked(func() {
		follows = j.ordered && (j.tail > 0 || slices.ContainsFunc(j.all, func(job *Job) bool { return job.Works }))
	})
	return follows
}

// PauseJobs pauses the jobs, if they are ordered. RunJobs or ResumeJobs must follow.
func (s *Stage) PauseJobs(ctx context.Context) {
	if s.OrdersJobs() {
		s.jobs.pause(ctx)
	}
}

// BeginWork is PauseJobs for the requests of a new key. RunJobs reports on the work from here on.
func (s *Stage) BeginWork(ctx context.Context) {
	j := &s.jobs
	s.PauseJobs(ctx)
	j.locked(func() { j.started, j.done = false, map[string]int{} })
}

// ResumeJobs lets the jobs run freely. It reports whether one was waiting.
func (s *Stage) ResumeJobs() (waited bool) {
	j := &s.jobs
	j.locked(func() {
		waited = len(j.parked) > 0
		j.resume()
	})
	return waited
}

// isUnrelated reports whether a statement of the idle service touches nothing that others touch.
func (s *Stage) isUnrelated(form string) bool {
	s.jobs.mu.Lock()
	passing := s.jobs.passing // it is replaced, and never changed
	s.jobs.mu.Unlock()
	if !passing[form] {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	own, known := s.touches[form]
	for other, touched := range s.touches {
		if !passing[other] && !schedule.Independent(own, touched) {
			return false
		}
	}
	return known
}
