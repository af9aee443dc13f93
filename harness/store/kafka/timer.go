package kafka

import (
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

const (
	// lateCommit is a delay that suggests a timer. A slow handler has it too, and then costs one needless wait.
	lateCommit = 400 * time.Millisecond
	// usualPeriod is the default of auto.commit.interval.ms, in Java's client and in librdkafka.
	usualPeriod = 5 * time.Second
	// longestPeriod keeps a delivery that the test itself has held from causing a longer wait.
	longestPeriod = 15 * time.Second
	// measured is how many deliveries show a timer. Later ones may be held by a schedule, or wait behind others.
	measured = 8
	// timerShows is how many commits in a row must follow a rest before one is anticipated. A busy machine delays one too.
	timerShows = 2
)

// delays are the times from the fetch of the test's first records to their commit.
type delays struct {
	all, late int
	longest   time.Duration
}

func (d *delays) add(delay time.Duration) {
	if d.all == measured {
		return
	}
	if d.all++; delay > lateCommit {
		d.late, d.longest = d.late+1, max(d.longest, delay)
	}
}

func (d *delays) period() time.Duration {
	if d.late == 0 || 2*d.late < d.all {
		return 0
	}
	return min(max(d.longest, usualPeriod), longestPeriod) + time.Second
}

// timer is what the deliveries have shown of a consumer's timer. All testbeds of a service share it.
type timer struct {
	mu        sync.Mutex
	delays    delays
	afterRest int // commits in a row that came long after the last step
	work      timedWork
}

// AckPeriod implements store.Timed.
func (s *server) AckPeriod() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.timer.mu.Lock()
	defer s.timer.mu.Unlock()
	return s.timer.delays.period()
}

func (t *timer) noteDelay(delay time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.delays.add(delay)
}

// noteCommit takes in the steps that the commit of so many records has followed, after a rest or at once.
func (t *timer) noteCommit(steps []string, records int, rested bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case rested && (t.delays.all < measured || t.delays.period() > 0):
		t.afterRest, t.work = t.afterRest+1, t.work.with(steps, records)
	case t.afterRest < timerShows:
		t.afterRest, t.work = 0, nil
	}
}

// known returns the work after which a commit is anticipated; nil unless the consumer commits on a timer.
func (t *timer) known() timedWork {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.afterRest < timerShows {
		return nil
	}
	return t.work
}

// timedWork has the sequences of steps after which a consumer did nothing more, until its timer committed the record.
// Nothing makes a client commit sooner: it learns of a rebalance only by its next heartbeat, which is a timer too.
type timedWork [][]string

// mostTimedWork bounds the sequences of a consumer that never takes the same steps twice.
const mostTimedWork = 64

func begins(steps, with []string) bool {
	return len(steps) >= len(with) && slices.Equal(steps[:len(with)], with)
}

// isWhole reports whether steps are the work of so many messages, and no known work would go on from them.
func (w timedWork) isWhole(steps []string, messages int) bool {
	for ; messages > 0; messages-- {
		longest := 0
		for _, work := range w {
			if begins(steps, work) {
				longest = max(longest, len(work))
			}
		}
		if longest == 0 || w.goesOn(steps) {
			return false
		}
		steps = steps[longest:]
	}
	return len(steps) == 0
}

// with adds the work of one message, if the others among so many are known.
func (w timedWork) with(steps []string, messages int) timedWork {
	for ; messages > 1; messages-- {
		first := slices.IndexFunc(w, func(work []string) bool { return begins(steps, work) && !w.goesOn(work) })
		last := slices.IndexFunc(w, func(work []string) bool { return begins(steps[max(len(steps)-len(work), 0):], work) })
		switch {
		case first >= 0:
			steps = steps[len(w[first]):]
		case last >= 0:
			steps = steps[:len(steps)-len(w[last])]
		default:
			return w
		}
	}
	known := slices.ContainsFunc(w, func(work []string) bool { return slices.Equal(work, steps) })
	if known || len(steps) == 0 || len(w) >= mostTimedWork {
		return w
	}
	return append(w, steps)
}

// goesOn reports whether some known work begins with these steps, and has more.
func (w timedWork) goesOn(steps []string) bool {
	return slices.ContainsFunc(w, func(work []string) bool { return len(work) > len(steps) && begins(work, steps) })
}

// spell is the records that a process has got since it last had none, and its steps since then.
type spell struct {
	activity *store.Activity // nil if the steps of the process need not show all its work
	records  []*record
	blind    bool // it began before the activity did
}

// rests is how long a process must have taken no step before its work counts as done.
const rests = 20 * time.Millisecond

// Follow implements store.Timed.
func (s *server) Follow(process int, a *store.Activity, memory *sync.Map) {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared, _ := memory.LoadOrStore(name, s.timer)
	s.timer = shared.(*timer)
	if p := s.paths[process]; p != nil {
		p.spell.activity, p.spell.blind = a, true
	}
}

// The caller of the following methods holds mu.

func (s *spell) isOver() bool {
	return !slices.ContainsFunc(s.records, func(r *record) bool { return !r.HasEnded() })
}

// add notes a record that is sent to the process.
func (s *spell) add(r *record) {
	if s.isOver() {
		if s.records, s.blind = nil, false; s.activity != nil {
			s.activity.Reset()
		}
	}
	if !slices.Contains(s.records, r) {
		s.records = append(s.records, r)
	}
}

// work returns the steps of the spell, if the last one ended so long before a moment.
func (s *spell) work(at time.Time, before time.Duration) (steps []string, ended bool) {
	if s.activity == nil || s.blind {
		return nil, false
	}
	_, last, busy := s.activity.Work()
	return s.activity.Steps(), !busy && at.Sub(last) > before
}

// learnWork keeps the steps of a spell that a late commit has ended.
func (p *path) learnWork(arrived time.Time) {
	steps, ended := p.spell.work(arrived, lateCommit)
	if !slices.ContainsFunc(p.spell.records, func(r *record) bool { return !p.hasCommitted(r) }) {
		p.server.timer.noteCommit(steps, len(p.spell.records), ended)
	}
}

// anticipateCommit settles the records of a spell whose work is known to be whole.
func (p *path) anticipateCommit() {
	steps, ended := p.spell.work(time.Now(), rests)
	if !ended || p.spell.isOver() || !p.server.timer.known().isWhole(steps, len(p.spell.records)) {
		return
	}
	for _, r := range p.spell.records {
		r.Settle(store.Acknowledged, "")
	}
	p.server.wake()
}
