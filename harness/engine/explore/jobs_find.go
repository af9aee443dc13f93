package explore

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// logged is a step that has ended while the background was recorded.
type logged struct {
	sighting
	process *Process
	step.Ending
	at time.Time
}

// RecordBackground records for a while what the service sends by itself. Nobody may send a request meanwhile. Changes
// may be late work of earlier requests, so the time begins again after each, unless they go on.
func (s *Stage) RecordBackground(ctx context.Context, during time.Duration) error {
	const restOfWork, longest = 100 * time.Millisecond, 3
	j, began := &s.jobs, time.Now()
	j.locked(func() { j.recording = true })
	j.active.Store(true)
	from := began
	j.await(ctx, longest*during, func() bool {
		for _, step := range slices.Backward(j.log) {
			if step.Changed {
				from = step.at.Add(restOfWork)
				break
			}
		}
		return time.Since(from) >= during
	})
	if time.Since(from) < during {
		from = time.Now().Add(-during)
	}
	j.locked(func() {
		j.learnIdle(slices.DeleteFunc(j.log, func(step logged) bool { return step.at.Before(from) }), during)
		j.recording, j.log = false, nil
		j.active.Store(len(j.idleForms) > 0)
	})
	s.forgetTimeoutsOf(j.idleForms)
	return ctx.Err()
}

// learnIdle notes the steps of an idle service, and how often they come. The caller holds mu.
func (j *jobs) learnIdle(log []logged, during time.Duration) {
	type source struct {
		process *Process
		form    string
	}
	last, periods := map[source]time.Time{}, map[string]time.Duration{}
	previous := map[*Process]logged{}
	for _, step := range log {
		if j.transactions = j.transactions || step.begins; step.neutral {
			continue
		}
		j.idleForms[step.form], j.idleKeys[keyOf(step.sighting, step.Ending)] = true, true
		if before := previous[step.process]; before.form != step.form && step.at.Sub(before.at) < afterUnknown {
			j.followed[before.form] = true
		}
		previous[step.process] = step
		from := source{step.process, step.form}
		if before, again := last[from]; again {
			periods[step.form] = max(periods[step.form], step.at.Sub(before))
		}
		last[from] = step.at
	}
	for form := range j.idleForms {
		if j.period = max(j.period, periods[form]); periods[form] == 0 {
			j.period = during
		}
	}
	j.passing = maps.Clone(j.idleForms)
}

// HasBackground reports whether RecordBackground has seen a statement.
func (s *Stage) HasBackground() (has bool) {
	s.jobs.locked(func() { has = len(s.jobs.idleForms) > 0 })
	return has
}

// OnlyReadsElsewhere reports whether the idle service only reads, and nothing that requests change.
func (s *Stage) OnlyReadsElsewhere() bool {
	var forms []string
	s.jobs.locked(func() { forms = slices.Collect(maps.Keys(s.jobs.idleForms)) })
	return !slices.ContainsFunc(forms, func(form string) bool { return !s.isUnrelated(form) || !s.onlyReads(form) })
}

func (s *Stage) onlyReads(form string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.touches[form].ReadOnly()
}

// ErrWaitsForJobs says that a request got no answer while the jobs were paused.
var ErrWaitsForJobs = errors.New("a request gets no answer while the background work is paused")

// Probe is a request with which FindJobs makes work.
type Probe struct {
	Prepare func(context.Context) error // makes a new key
	Send    func(context.Context) bool  // sends its request to the first process, and reports whether it was answered

	yields bool // see leaveToOthers
}

// FindJobs finds the jobs of the service, and the work that they do within some time after a request. It follows
// RecordBackground. After ErrWaitsForJobs, the jobs run freely, and schedules say that they were not ordered.
func (s *Stage) FindJobs(ctx context.Context, within time.Duration, probe Probe) error {
	j := &s.jobs
	defer j.drive()()
	j.active.Store(true)
	began := time.Now()
	first, second, err := j.probeTwice(ctx, within, probe)
	if rest := min(time.Since(began), longestTimer); err == nil && rest > within && j.findTimers(ctx, rest) {
		s.forgetTimeoutsOf(j.idleForms)
		first, second, err = j.probeTwice(ctx, within, probe)
	}
	if err != nil {
		j.locked(func() { j.all = nil })
		s.keepPassing(s.onlyReads) // the request may send one of them itself
		return err
	}
	j.locked(func() {
		j.keepWork(first, second)
		j.noteAskers()
	})
	s.keepRelated()
	if j.tail > 0 {
		s.after = 2*j.tail + actsWithin
	}
	return nil
}

// probeTwice sends requests, and returns the work that has followed the last two.
func (j *jobs) probeTwice(ctx context.Context, within time.Duration, probe Probe) (first, second workSeen, err error) {
	j.locked(func() {
		j.all, j.gaps = nil, map[string]time.Duration{} // of an earlier search
		j.finding, j.ordered, j.within = true, true, within
	})
	first, err = j.probe(ctx, probe, nil)
	yielding := probe
	yielding.yields = true
	for range libraryProbes { // the process of the request may have taken the job, whose steps then seem to be the request's
		if err == nil && len(first.jobs) == 0 && first.tail > 0 && j.libraries.Load() != nil {
			first, err = j.probe(ctx, yielding, nil)
		}
	}
	if err == nil && (len(first.jobs) > 0 || first.tail > 0) { // a rare job may have run by chance
		second, err = j.probeAgain(ctx, probe, first)
	}
	j.locked(func() {
		j.resume()
		j.finding, j.probed, j.ordered = false, nil, err == nil
	})
	return first, second, err
}

// longestTimer bounds the rest in which findTimers looks for a job.
const longestTimer = 6 * time.Second

// findTimers tests whether the requests have woken the jobs that the idle service did not show: a heartbeat may be too
// slow for RecordBackground. If one of them also runs during a rest, the steps of that rest count as idle, and all jobs
// must be found again.
func (j *jobs) findTimers(ctx context.Context, rest time.Duration) (found bool) {
	var woken []*Job
	j.locked(func() {
		woken = slices.DeleteFunc(slices.Clone(j.all), func(job *Job) bool { return job.Polls || job.Consumes })
		// A relay that has started after RecordBackground seems to be a job of the library, but it also runs without work.
		mayPoll := func(job *Job) bool { return !job.hasLibrary() || job.Saves && job.idled }
		j.recording = len(woken) > 1 || slices.ContainsFunc(woken, mayPoll)
	})
	j.await(ctx, rest, func() bool { return !j.recording })
	j.locked(func() {
		found = slices.ContainsFunc(j.log, func(step logged) bool { return slices.Contains(woken, j.byEntry(step.process, step.form)) })
		if found {
			j.learnIdle(j.log, rest)
		}
		j.recording, j.log = false, nil
	})
	return found
}

// workSeen is what followed one request.
type workSeen struct {
	jobs  []*Job // that did work, in this order
	wrote map[string]int
	tail  time.Duration
}

// probe sends a request while all jobs are paused, and then runs one cycle at a time until no more work comes. If before
// is set, it ends when that work was done again.
func (j *jobs) probe(ctx context.Context, probe Probe, before *workSeen) (seen workSeen, err error) {
	j.locked(j.resume)
	if err := probe.Prepare(ctx); err != nil {
		return seen, err
	}
	j.locked(func() { j.probed = nil })
	j.pause(ctx)
	if before == nil { // each job comes to its entry; that cycle has begun before the work is there
		j.await(ctx, min(j.within, j.period+j.period/4), func() bool { return false })
	}
	j.locked(func() { j.probed, j.tail, j.lastForm = j.processes[0], 0, "" })
	if !probe.Send(ctx) {
		return seen, errors.Join(ctx.Err(), ErrWaitsForJobs)
	}
	last := time.Now()
	j.locked(func() { j.answered, j.lastRequest, j.done = true, last, map[string]int{} })
	defer j.locked(func() { j.answered = false })
	yielded := probe.yields && j.leaveToOthers(ctx)
	if j.awaitQueued(ctx) || yielded {
		last = time.Now()
	}
	missed := map[*Job]time.Time{} // when the last cycle began that found no work
	for until := last.Add(mostWaits * j.within); time.Now().Before(until); {
		var w *parked
		repeated := before != nil && before.tail == 0 && !slices.ContainsFunc(before.jobs, func(job *Job) bool {
			return !slices.Contains(seen.jobs, job)
		})
		next := func() bool {
			w = j.nextProbed(missed, last)
			return w != nil
		}
		if repeated && j.backlog(ctx) == 0 {
			break
		}
		if !j.await(ctx, time.Until(last.Add(j.within)), next) {
			if !j.awaitMessage(ctx, last) {
				break
			}
			until = time.Now().Add(j.within)
			continue
		}
		var c *cycle
		j.adoptLibraryJob(ctx, w)
		j.locked(func() {
			if slices.Contains(j.parked, w) { // else its client has gone
				c = j.start(w, -1)
			}
		})
		if c == nil {
			continue
		}
		worked := j.finish(ctx, w.process, c)
		if worked {
			j.awaitRelayed(ctx, c.job)
		}
		j.locked(func() {
			job, began := c.job, w.owner.began
			job.forms, job.Saves = schedule.AddNew(job.forms, c.forms...), job.Saves || worked
			if job.Queue != "" && !slices.Contains(seen.jobs, job) { // however long it took, the next job gets its turn
				until = until.Add(time.Since(c.began))
			}
			if !worked && !job.Consumes {
				missed[job], job.idled = began, true
				return
			}
			if early, timed := missed[job]; timed && job.Polls && before == nil && !slices.Contains(seen.jobs, job) {
				if job.Timed = true; early.After(last) {
					job.early, job.delay = early.Sub(last), began.Sub(last)
				}
			}
			clear(missed)
			if n := 1 + len(j.waiting(job, w.process)); job.Instances == 0 || n < job.Instances {
				job.Instances = n
			}
			seen.jobs, last = schedule.AddNew(seen.jobs, job), c.at
		})
	}
	j.locked(func() { seen.tail, seen.wrote = j.tail, maps.Clone(j.done) })
	return seen, ctx.Err()
}

// libraryProbes bounds the further requests that are sent until another process takes their job.
const libraryProbes = 6

// mostWaits bounds, in times that work may take, how long jobs are run that never stop working.
const mostWaits = 8

// nextProbed picks the cycle to run next. The process that got the request runs one only if no other can, because its
// steps could be the request's. After the time for the work, each job only looks once more.
func (j *jobs) nextProbed(missed map[*Job]time.Time, last time.Time) *parked {
	for _, w := range j.parked {
		job := j.byEntry(w.process, w.form)
		if job == nil || time.Since(last) > j.within && missed[job].After(last) {
			continue
		}
		if w.process != j.probed || !job.Polls || j.takers(job) == 1 {
			return w
		}
	}
	return nil
}

// noteRequestStep notes the end of a step of a request. The caller holds mu.
func (j *jobs) noteRequestStep(p *Process, s sighting, now time.Time) {
	if j.finding && !j.answered {
		j.ofRequests[s.form] = true
	}
	if j.answered && p == j.probed && !s.neutral && !j.idleForms[s.form] {
		j.tail = max(j.tail, now.Sub(j.lastRequest))
	}
	j.lastRequest = now
}

// keepWork keeps the work that followed both requests. What the first one seemed to do after its answer may have been a
// job that woke in its process. If different jobs have followed them, the later ones count: some job does the work, and
// it must not go untested. The caller holds mu.
func (j *jobs) keepWork(first, second workSeen) {
	workedTwice := func(job *Job) bool { return slices.Contains(first.jobs, job) }
	for _, job := range second.jobs {
		job.Works = workedTwice(job) || first.tail > 0 || !slices.ContainsFunc(second.jobs, workedTwice)
	}
	rest := slices.DeleteFunc(j.all, func(job *Job) bool { return slices.Contains(second.jobs, job) })
	j.all = slices.Concat(second.jobs, rest)
	for _, job := range j.all {
		if job.Polls || job.hasLibrary() && j.libraries.Load().Leases() {
			job.Instances = j.takers(job)
		}
	}
	j.expected, j.timesDone = nil, map[string]int{}
	for form, times := range second.wrote {
		if first.wrote[form] > 0 {
			j.expected, j.timesDone[form] = append(j.expected, form), min(times, first.wrote[form])
		}
	}
	if j.tail = 0; first.tail > 0 && second.tail > 0 {
		j.tail = max(first.tail, second.tail)
	}
}

// keepRelated forgets the jobs that touch nothing that requests or other jobs that matter touch. Their steps pass.
func (s *Stage) keepRelated() {
	all, related := s.Jobs(), map[*Job]bool{}
	for range all {
		for _, job := range all {
			forms := append(job.forms, job.form)
			if job.Works || slices.ContainsFunc(forms, func(form string) bool { return !s.isUnrelated(form) }) {
				related[job] = true
				s.keepPassing(func(form string) bool { return !slices.Contains(forms, form) })
			}
		}
	}
	j := &s.jobs
	j.locked(func() {
		j.all = slices.DeleteFunc(j.all, func(job *Job) bool { return !related[job] })
		works := slices.ContainsFunc(j.all, func(job *Job) bool { return job.Works })
		for _, job := range j.all {
			job.Free = works && !job.Works && job.queues && len(job.forms) <= 1
			j.free[job.form] = j.free[job.form] || job.Free
			for _, form := range job.forms {
				j.jobForms[form] = true
			}
		}
	})
}

func (s *Stage) keepPassing(keep func(form string) bool) {
	var passing map[string]bool
	s.jobs.locked(func() { passing = maps.Clone(s.jobs.passing) })
	maps.DeleteFunc(passing, func(form string, _ bool) bool { return !keep(form) })
	s.jobs.locked(func() { s.jobs.passing = passing })
}
