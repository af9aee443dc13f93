package explore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A cycle is not over while its message is unsettled, or while its job library shows it at work. Apart from that, it is
// over when nothing follows for a time, which depends on what has followed the same step before.
const (
	afterLast    = 30 * time.Millisecond  // nothing has ever followed
	afterUnknown = 300 * time.Millisecond // the step is new
	afterInner   = 500 * time.Millisecond // something has followed; at least this, and three times the longest gap
	afterOpen    = 5 * time.Second        // a transaction is open
)

// cycle is one run of a job in one process: it looks for work, and does it. The stage's jobs.mu guards it. Its
// methods accept nil.
type cycle struct {
	job      *Job // nil if it runs freely
	entry    string
	shape    string // of its first step; "" if it runs freely
	actor    int    // in the schedule; -1 for none
	watched  bool   // its process does nothing else, so every step is its own
	dead     bool   // its process was killed
	underWay int
	failed   bool      // its last step
	last     string    // key of the last step
	at       time.Time // when that ended
	forms    []string
	worked   bool // it has done what no idle cycle does
	saved    bool // it has committed such a step

	began     time.Time
	troubled  bool // one of its steps has failed
	unsettled bool // it has got a message, and must acknowledge or reject it
	settled   bool // its last step has done so
	reported  bool // its job library has sent a step since then, which may have recorded the end
}

func newCycle(job *Job, entry string) *cycle {
	return &cycle{job: job, entry: entry, actor: -1, at: time.Now(), began: time.Now()}
}

// keyOf names a step together with its result, since that decides what follows.
func keyOf(s sighting, e step.Ending) string { return fmt.Sprint(s.form, e.Rows, e.Failed) }

func (c *cycle) enter(j *jobs, now time.Time, s sighting) {
	if c == nil {
		return
	}
	if c.watched && c.underWay == 0 && c.last != "" {
		j.gaps[c.last] = max(j.gaps[c.last], now.Sub(c.at)-j.asleep(), 1)
	}
	c.underWay++
	c.settled, c.reported = false, false
	if !s.neutral {
		c.forms = schedule.AddNew(c.forms, s.form)
	}
}

func (c *cycle) leave(now time.Time, s sighting, e step.Ending, usual bool) {
	if c == nil {
		return
	}
	key := fmt.Sprint(keyOf(s, e), e.Open) // a schedule may hold the commit of a statement as a step of its own
	if m, _ := s.raw.(*step.Step); m != nil && m.Role == step.Acknowledges {
		key = fmt.Sprint(c.last, key) // it ends the work only where it follows the work
	} else if s.neutral {
		key = fmt.Sprint(c.last, e.Open, e.Failed)
	}
	if c.goesOnWith(s) {
		key += s.shape
	}
	c.underWay, c.last, c.at, c.failed = c.underWay-1, key, now, e.Failed
	c.worked, c.troubled = c.worked || !usual && !e.Failed, c.troubled || e.Failed
}

// rests reports whether the last cycle of a process is over.
func (j *jobs) rests(p *Process) bool {
	c := p.cycle
	if c == nil || c.underWay > 0 {
		return c == nil
	}
	wait := afterUnknown
	switch gap, known := j.gaps[c.last]; {
	case c.dead:
		return true
	case c.watched && j.awaitsSettlement(c):
		wait = max(settlesWithin, j.within)
	case known && gap == 0 && c.settled, c.reported && j.isRecorded(c): // finish asks the records
		wait = 0
	case gap > 0:
		wait = max(afterInner, 3*gap) + j.asleep()
	case known:
		wait = afterLast
	case j.finding && c.worked: // the work may take long between two steps
		wait = j.within
	}
	for _, o := range p.conns {
		if o.cycle == c && !c.failed && !(c.troubled && c.settled) { // after an error, the client may have closed the connection
			wait = max(wait, afterOpen)
		}
	}
	return time.Since(c.at) >= wait
}

// start lets a parked step begin a cycle. The caller holds mu.
func (j *jobs) start(w *parked, actor int) *cycle {
	c := newCycle(j.byEntry(w.process, w.form), w.form)
	c.actor, c.watched, c.shape = actor, true, w.shape
	c.enter(j, time.Now(), w.sighting)
	w.process.cycle, w.owner.cycle = c, c
	j.unpark(w)
	for _, other := range slices.Clone(j.parked) { // the rest of the work would wait behind it
		if !j.idleForms[w.form] && other.process == w.process && other.queues && j.idleForms[other.form] && j.finding {
			j.unpark(other)
		}
	}
	return c
}

// finish waits until a cycle is over, and reports whether it has saved work.
func (j *jobs) finish(ctx context.Context, p *Process, c *cycle) (worked bool) {
	for until := time.Now().Add(longestCycle); ctx.Err() == nil && time.Now().Before(until); {
		j.await(ctx, time.Until(until), func() bool { return p.cycle != c || j.rests(p) })
		if !j.isRunning(ctx, p, c) {
			break
		}
		j.locked(func() { c.reported = false })
		j.await(ctx, afterLast, func() bool { return c.underWay > 0 || c.reported })
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if _, known := j.gaps[c.last]; !known && !c.dead {
		j.gaps[c.last] = 0
	}
	c.watched, c.actor, j.abandoned = false, -1, j.abandoned || c.unsettled
	j.started = j.started || c.worked
	j.notify()
	return c.saved
}

// longestCycle bounds the wait for a cycle, whose steps a schedule may hold.
const longestCycle = time.Minute
