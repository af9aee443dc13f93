package run

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// faultClock is the clock that the planned times of faults and phases count by. It starts when the lead-in phases have
// ended. The history keeps counting from the run's zero.
type faultClock struct {
	timeline *fault.Timeline
	phases   []workload.Phase
	zero     time.Time
	start    time.Time     // is set before started is closed
	started  chan struct{} // closed by enter
}

// newFaultClock makes the clock of a run. Remote workers do not tell when their phases start, so it then starts at zero.
func newFaultClock(timeline *fault.Timeline, zero time.Time, phases []workload.Phase, remote bool) *faultClock {
	c := &faultClock{timeline: timeline, phases: phases, zero: zero, started: make(chan struct{})}
	if remote || !phases[0].LeadIn {
		c.startAt(zero)
	}
	return c
}

func (c *faultClock) startAt(start time.Time) {
	c.start = start
	close(c.started)
}

// enter is loadgen.Config.Enter. The load generator calls it for one phase after the other.
func (c *faultClock) enter(ctx context.Context, _ time.Time, phase string, at time.Duration) (leave func()) {
	if slices.ContainsFunc(c.phases, func(ph workload.Phase) bool { return ph.Name == phase && ph.LeadIn }) {
		return func() {}
	}
	if c.start.IsZero() {
		c.startAt(time.Now())
	}
	return c.timeline.Enter(ctx, c.start, phase, at)
}

// run is fault.Timeline.Run, from the start of the clock on.
func (c *faultClock) run(ctx context.Context, rec fault.Recorder) error {
	select {
	case <-c.started:
		return c.timeline.Run(ctx, c.start, laterFaults{rec, c.start.Sub(c.zero)})
	case <-ctx.Done():
		return ctx.Err()
	}
}

// laterFaults records faults by the run's clock.
type laterFaults struct {
	fault.Recorder
	by time.Duration
}

// Fault implements fault.Recorder.
func (l laterFaults) Fault(f history.Fault) {
	f.AtNS += int64(l.by)
	l.Recorder.Fault(f)
}
