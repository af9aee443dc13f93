package joblib

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Scripter is a store that runs the scripts of a Library. They pass no path.
type Scripter interface {
	// RunScript returns the rows of a script as texts. found are its arguments, if its language has any.
	RunScript(ctx context.Context, script string, found ...string) ([][]string, error)
	// EndScripts closes what RunScript has left open. A later call opens it again.
	EndScripts(context.Context)
}

const (
	firstLooks = 8 // calls of Find look for all libraries; some of these calls follow a request

	scriptWithin = 5 * time.Second
	takenWithin  = 20 * time.Second       // after which a queue whose first job still waits has no worker
	stallsAfter  = 2 * time.Second        // at least, after which a running job has lost its worker
	showsWithin  = 250 * time.Millisecond // in which a job that no store shows begins its work
	sameWait     = 500 * time.Millisecond // between two counts that belong to one wait
)

// Memory is what all testbeds of a service know of its job libraries. The zero value is ready.
type Memory struct {
	mu       sync.Mutex
	looks    int
	uses     []Use             // only grows
	counted  []string          // names of the libraries whose records are the evidence
	attended map[string]bool   // by queue; false if no worker has taken its first job
	later    map[string]bool   // queues with jobs that are due after the test
	clients  map[string]bool   // by kind of process; see NoteClient
	errors   map[string]string // by script; "" once it has worked
	longest  time.Duration     // that a job has run and ended
	unleased bool              // a job was at work, and its library did not show it

	unsupported map[string]string // names of libraries, by one of their records
}

// Tracker follows the jobs of one testbed. A nil Tracker has found no library.
type Tracker struct {
	libraries []Library
	evidence  string
	stores    func(driver string) []Scripter
	known     *Memory

	mu      sync.Mutex       // guards the following, and is held while scripts run
	faults  bool             // see ExpectFaults
	queues  map[string]queue // at the last count
	counted time.Time
	busy    time.Time // when a library that may lose jobs last had one

	inherited map[string]queue // see Inherit
}

// queue has the numbers of one row of Library.Count.
type queue struct {
	waiting, running, failed, later int
	since                           time.Time // from which the first two were seen to stay the same
}

// NewTracker makes a tracker for valid libraries. stores returns those of a driver that run now. evidence is the SQL
// that lists the executions. A library whose table it reads is not followed: that table has the work itself.
func NewTracker(libraries []Library, evidence string, stores func(driver string) []Scripter, known *Memory) *Tracker {
	known.mu.Lock()
	defer known.mu.Unlock()
	if known.errors == nil {
		known.attended, known.later, known.errors = map[string]bool{}, map[string]bool{}, map[string]string{}
		known.unsupported, known.clients = map[string]string{}, map[string]bool{}
	}
	return &Tracker{libraries: libraries, evidence: evidence, stores: stores, known: known, queues: map[string]queue{}}
}

// remember reads or changes the memory, if there is one.
func (t *Tracker) remember(do func(*Memory)) {
	if t != nil {
		t.known.mu.Lock()
		defer t.known.mu.Unlock()
		do(t.known)
	}
}

// Uses lists what Find has found in any testbed of the service.
func (t *Tracker) Uses() (uses []Use) {
	t.remember(func(m *Memory) { uses = slices.Clip(m.uses) })
	return uses
}

// Find looks for libraries in the stores. After the first looks, it only looks for new queues of those that it knows.
func (t *Tracker) Find(ctx context.Context) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	looks := 0
	t.remember(func(m *Memory) {
		m.looks++
		looks = m.looks
	})
	first := looks <= firstLooks
	for i := range t.libraries {
		l := &t.libraries[i]
		if !first && !slices.ContainsFunc(t.Uses(), func(u Use) bool { return u.Name == l.Name }) {
			continue
		}
		for _, row := range t.run(ctx, Use{Library: l}, "find", l.Find) {
			t.remember(func(m *Memory) {
				if len(row) == 0 || slices.ContainsFunc(m.uses, func(u Use) bool { return u.Name == l.Name && u.Found == row[0] }) {
					return
				}
				if u := newUse(l, row); !u.isReadBy(t.evidence) {
					m.uses = append(m.uses, u)
				} else if !slices.Contains(m.counted, l.Name) {
					m.counted = append(m.counted, l.Name)
				}
			})
		}
	}
	if first {
		t.findUnsupported(ctx)
	}
	if looks == firstLooks && len(t.Uses()) == 0 {
		for _, l := range t.libraries {
			for _, s := range t.stores(l.Store) {
				s.EndScripts(ctx)
			}
		}
	}
}

// run runs a script in each store of its kind. An error counts only while the script has never worked: later ones come
// from a fault of the store, which shows in the missing work. Without a field, none counts.
func (t *Tracker) run(ctx context.Context, u Use, field, script string) (rows [][]string) {
	if script == "" || ctx.Err() != nil {
		return nil
	}
	running, cancel := context.WithTimeout(context.WithoutCancel(ctx), scriptWithin) // a cut would close the connection
	defer cancel()
	for _, s := range t.stores(u.Store) {
		found, err := s.RunScript(running, strings.ReplaceAll(script, placeholder, u.Found), u.row()...)
		if err == nil && field == "count" {
			err = checkCounts(found)
		}
		if err == nil {
			rows = append(rows, found...)
		}
		if field == "" {
			continue
		}
		t.remember(func(m *Memory) {
			name := "the script " + field + " of " + u.Name
			if _, tried := m.errors[name]; err == nil {
				m.errors[name] = ""
			} else if !tried {
				m.errors[name] = name + " failed: " + err.Error()
			}
		})
	}
	return rows
}

func checkCounts(rows [][]string) error {
	isText := func(text string) bool { _, err := strconv.Atoi(text); return err != nil }
	for _, row := range rows {
		if len(row) != 5 || slices.ContainsFunc(row[1:], isText) {
			return fmt.Errorf("it returned %q, and must return a queue and four numbers", row)
		}
	}
	return nil
}

// count returns the queues of a use, by the names that people see.
func (t *Tracker) count(ctx context.Context, u Use) map[string]queue {
	queues := map[string]queue{}
	for _, row := range t.run(ctx, u, "count", u.Count) {
		name := u.Name + " queue " + row[0]
		q := queues[name]
		for i, sum := range []*int{&q.waiting, &q.running, &q.failed, &q.later} {
			n, _ := strconv.Atoi(row[i+1]) // run has checked it
			*sum += n
		}
		queues[name] = q
	}
	for name, q := range queues {
		queues[name] = q.without(t.inherited[name])
	}
	return queues
}

// Backlog counts the jobs that wait or run. It lets their delays pass, and after faults the leases of jobs that stall.
// Call it only while no fault lasts: a job would use up its attempts.
func (t *Tracker) Backlog(ctx context.Context) (n int) {
	uses := t.Uses()
	if len(uses) == 0 {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, u := range uses {
		waits, stalls := false, false
		for name, q := range t.count(ctx, u) {
			attended, stalled := t.follow(name, q)
			if !attended || q.waiting+q.running == 0 {
				continue
			}
			if n, waits, stalls = n+q.waiting+q.running, waits || q.waiting > 0, stalls || stalled; u.Loses {
				t.busy = time.Now()
			}
		}
		if waits {
			t.run(ctx, u, "hurry", u.Hurry)
		}
		if stalls && t.faults {
			t.release(ctx, u)
		}
	}
	if t.counted = time.Now(); time.Since(t.busy) < showsWithin {
		return max(n, 1)
	}
	return n
}

// follow notes the numbers of a queue. It reports whether a worker may take its jobs, and whether they stall.
func (t *Tracker) follow(name string, q queue) (attended, stalled bool) {
	before, watched := t.queues[name], time.Since(t.counted) < sameWait
	same := q.waiting == before.waiting && q.running == before.running
	if q.since = time.Now(); same && watched && !before.since.IsZero() {
		q.since = before.since
	}
	t.queues[name] = q
	t.remember(func(m *Memory) {
		if watched && !t.faults && q.running < before.running {
			m.longest = max(m.longest, time.Since(before.since))
		}
		if m.later[name] = m.later[name] || q.later > 0; q.running > 0 || q.waiting < before.waiting {
			m.attended[name] = true
		}
		if _, known := m.attended[name]; !known && !t.faults && q.waiting > 0 && time.Since(q.since) > takenWithin {
			m.attended[name] = false
		}
		has, known := m.attended[name]
		attended, stalled = has || !known, q.running > 0 && time.Since(q.since) > max(stallsAfter, 3*m.longest)
	})
	return attended, stalled
}

// Running counts the jobs that their libraries show to be at work. Unlike Backlog, it changes nothing.
func (t *Tracker) Running(ctx context.Context) (n int) {
	for _, u := range t.Uses() {
		t.mu.Lock()
		for _, q := range t.count(ctx, u) {
			n += q.running
		}
		t.mu.Unlock()
	}
	return n
}

// WatchLater counts the jobs that are due after the test. It returns a function that says which queues have more of
// them by then, and how many.
func (t *Tracker) WatchLater(ctx context.Context) (added func() map[string]int) {
	before := t.countLater(ctx)
	return func() map[string]int {
		more := map[string]int{}
		for name, n := range t.countLater(ctx) {
			if n > before[name] {
				more[name] = n - before[name]
			}
		}
		return more
	}
}

func (t *Tracker) countLater(ctx context.Context) map[string]int {
	later := map[string]int{}
	for _, u := range t.Uses() {
		t.mu.Lock()
		for name, q := range t.count(ctx, u) {
			later[name] += q.later
		}
		t.mu.Unlock()
	}
	return later
}

// ExpectFaults says that a job may lose its worker from now on.
func (t *Tracker) ExpectFaults() {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.faults = true
	}
}

// Release ends the leases of all running jobs, so that workers take them again.
func (t *Tracker) Release(ctx context.Context) {
	for _, u := range t.Uses() {
		t.mu.Lock()
		t.release(ctx, u)
		t.mu.Unlock()
	}
}

func (t *Tracker) release(ctx context.Context, u Use) {
	t.run(ctx, u, "release", u.Release)
	for name, q := range t.queues {
		q.since = time.Now()
		t.queues[name] = q
	}
}

// Longest is the longest time that a job has run and ended without a fault.
func (t *Tracker) Longest() (d time.Duration) {
	t.remember(func(m *Memory) { d = m.longest })
	return d
}

// Failed counts the jobs that their libraries have given up, at the last Backlog.
func (t *Tracker) Failed() (n int) {
	if t == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, q := range t.queues {
		n += q.failed
	}
	return n
}

// FailureMessages names the messages by which libraries announce a job that they give up. Such a job may leave no record.
func (t *Tracker) FailureMessages() (names []string) {
	for _, u := range t.Uses() {
		if u.GivenUp != "" {
			names = append(names, strings.ReplaceAll(u.GivenUp, placeholder, u.Found))
		}
	}
	return names
}

// NoteHeldJob is called while the test holds a step of a job. If no library shows that job, none could give it to
// another worker.
func (t *Tracker) NoteHeldJob(ctx context.Context) {
	if t.Losing() != "" { // it may acknowledge the job a moment after its start
		select {
		case <-time.After(showsWithin):
		case <-ctx.Done():
		}
	}
	leased := false
	for _, u := range t.Uses() {
		t.mu.Lock()
		for _, q := range t.count(ctx, u) {
			leased = leased || q.running > 0 && u.Release != ""
		}
		t.mu.Unlock()
	}
	t.remember(func(m *Memory) { m.unleased = !leased })
}

// Leases reports whether a job that is at work can be given to another worker.
func (t *Tracker) Leases() (leases bool) {
	t.remember(func(m *Memory) { leases = len(m.uses) > 0 && !m.unleased })
	return leases
}

// Names lists the libraries that were found, for people; "" for none.
func (t *Tracker) Names() string { return t.names(func(Use) bool { return true }) }

// Losing is Names for those that may keep a job only in the memory of a worker.
func (t *Tracker) Losing() string { return t.names(func(u Use) bool { return u.Loses }) }

func (t *Tracker) names(of func(Use) bool) string {
	var names []string
	for _, u := range t.Uses() {
		if of(u) && !slices.Contains(names, u.Name) {
			names = append(names, u.Name)
		}
	}
	return strings.Join(names, " and ")
}

// Sends reports whether a library sends a step by itself. text is SQL, or a command with its keys.
func (t *Tracker) Sends(text string) bool {
	return slices.ContainsFunc(t.Uses(), func(u Use) bool { return u.steps.MatchString(text) })
}

// Owns reports whether a key has the name of a library's record.
func (t *Tracker) Owns(key string) bool {
	return slices.ContainsFunc(t.Uses(), func(u Use) bool { return u.records.MatchString(key) })
}

// NoWorker reports whether jobs were queued, and no worker has taken one from any queue. Gaps names those queues.
func (t *Tracker) NoWorker() (none bool) {
	t.remember(func(m *Memory) {
		none = len(m.attended) > 0 && !slices.Contains(slices.Collect(maps.Values(m.attended)), true)
	})
	return none
}

// Gaps are what keeps jobs from being followed.
type Gaps struct {
	Unattended  []string // queues whose jobs no worker takes
	Later       []string // queues with jobs that are due after the test
	Counted     []string // libraries whose records are the evidence
	Unsupported []string // libraries, versions or back ends that are recognised, but have no description
	Errors      []string // of scripts that have never worked
}

// Gaps returns those so far, sorted.
func (t *Tracker) Gaps() (g Gaps) {
	t.remember(func(m *Memory) {
		for _, name := range slices.Sorted(maps.Keys(m.later)) {
			if attended, known := m.attended[name]; known && !attended {
				g.Unattended = append(g.Unattended, name)
			} else if m.later[name] {
				g.Later = append(g.Later, name)
			}
		}
		g.Counted, g.Unsupported = slices.Sorted(slices.Values(m.counted)), m.namesOfUnsupported()
		g.Errors = slices.DeleteFunc(slices.Sorted(maps.Values(m.errors)), func(e string) bool { return e == "" })
	})
	return g
}
