package run

import (
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// follower is a Progress that also shows how the service is doing. It calls the functions from one goroutine at a time;
// nil ends that.
type follower interface {
	Follow(figures func() (perSecond float64, p99 time.Duration, errors int64), left func() time.Duration)
}

// showingLive lets the progress show the latest answers until end is called.
func (r *run) showingLive(c loadgen.Config) (_ loadgen.Config, end func()) {
	to, follows := r.Progress.(follower)
	if !follows {
		return c, func() {}
	}
	m := &liveMeter{since: time.Now(), ramps: map[string]time.Duration{}}
	for _, ramp := range gatesOf(r.Scenario).Ramps {
		m.ramps[ramp.Phase] = ramp.For
	}
	to.Follow(func() (float64, time.Duration, int64) { return m.read(time.Now()) }, m.rampLeft)
	return loadgen.Observing(c, m.add), func() { to.Follow(nil, nil) }
}

const (
	liveInterval = time.Second // the shortest time that figures stand for
	liveSamples  = 1 << 14     // of an interval with more, p99 is that of the latest
)

// liveMeter measures the attempts that have ended since its last figures.
type liveMeter struct {
	ramps map[string]time.Duration // the length of each, by its phase

	mu           sync.Mutex
	ended, timed int64
	times        []int64
	errors       int64         // of the whole run
	left         time.Duration // of the ramp, after the operation that ended last

	// Only read uses these.
	since     time.Time
	whole     bool // the figures are those of a whole interval
	perSecond float64
	p99       time.Duration
}

func (m *liveMeter) add(op *history.Operation, a *history.Attempt, read contract.Reading) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ended++
	m.left = max(0, m.ramps[op.Phase]-time.Duration(op.DueNS))
	if invariant.IsError(a, read) {
		m.errors++
	}
	if !invariant.HasResponseTime(a) {
		return
	}
	if len(m.times) < liveSamples {
		m.times = append(m.times, 0)
	}
	m.times[m.timed%liveSamples] = a.DoneNS - a.IntendedNS
	m.timed++
}

// rampLeft is the planned time until the end of a ramp, which its average rate does not tell; 0 in other phases.
func (m *liveMeter) rampLeft() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.left
}

// read returns the figures of the last interval. p99 is 0 if nothing was answered in it.
func (m *liveMeter) read(now time.Time) (perSecond float64, p99 time.Duration, errors int64) {
	took := now.Sub(m.since)
	m.mu.Lock()
	ended, errors := m.ended, m.errors
	if m.whole && took < liveInterval || took <= 0 {
		m.mu.Unlock()
		return m.perSecond, m.p99, errors
	}
	times := append([]int64(nil), m.times...)
	if took >= liveInterval {
		m.ended, m.timed, m.times, m.since, m.whole = 0, 0, m.times[:0], now, true
	}
	m.mu.Unlock()
	m.perSecond = float64(ended) / took.Seconds()
	_, m.p99 = stats.Observed(times)
	return m.perSecond, m.p99, errors
}
