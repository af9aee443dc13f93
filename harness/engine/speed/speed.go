// Package speed decides when the sleeps of a service are short. A handler that sleeps 2 s to imitate a bank would
// otherwise cost 2 s in each of a hundred trials.
package speed

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// Control sets the speed of the sleeps on one testbed.
type Control struct {
	// Sleeps may be shortened. measure.Sleeps has shown that the service does the same at each speed.
	Sleeps Sleeps
	// Pollers are the sites of the timers by which workers look for work. They always tick quickly: each order that this
	// causes is one that a slow request or job causes too.
	Pollers []string
	// Prompt says that a request leaves no work, so that it needs no scheduled job unless a fault strikes.
	Prompt bool

	preloads  *sleeps.Preloads
	staysReal bool // during AtRealSpeed
}

// New returns a control that shortens no sleep yet. preloads may be nil.
func New(preloads *sleeps.Preloads) *Control { return &Control{preloads: preloads} }

// Set precedes each operation, so it does not matter how an earlier probe has left the testbed. A trial that confirms
// a finding gets the real speed, and a control never does. asleep is how long each execution will now sleep.
func (c *Control) Set(p wait.Purpose, confirms bool) (asleep time.Duration, _ error) {
	c.preloads.Quicken(c.Pollers)
	if (c.staysReal || confirms) && !p.IsControl() {
		return c.Sleeps.Total(), c.preloads.Shorten(nil)
	}
	return 0, c.preloads.Shorten(c.Sleeps.Sites())
}

// HoldSchedules keeps the ticks of a scheduler out of the operations that cannot need them.
func (c *Control) HoldSchedules(p wait.Purpose, crashing bool) error {
	return c.preloads.HoldSchedules(c.Prompt && (p.IsControl() || p != wait.Load && !crashing))
}

// AtRealSpeed gives the sleeps of some trials their real time.
func (c *Control) AtRealSpeed(trials func()) {
	c.staysReal = true
	defer func() { c.staysReal = false }()
	trials()
}

// WatchSleeps precedes the attempts of such a trial. Its result returns shortly before a sleep of the first attempt
// ends, or when that sleep should have begun long ago.
func (c *Control) WatchSleeps() func(context.Context, Sleep) {
	mark := c.preloads.Mark()
	until := time.Now().Add(c.Sleeps.Total() + wait.Latest)
	return func(ctx context.Context, s Sleep) {
		for time.Now().Before(until) && service.Pause(ctx, service.SampleEvery) == nil {
			if seen := c.preloads.Since(mark).At(s.Site); len(seen) > 0 {
				most := seen[0].Lasts - min(seen[0].Lasts/10, service.Promptly)
				_ = service.Pause(ctx, min(most, time.Until(seen[0].At.Add(most)))) // the caller asks ctx
				return
			}
		}
	}
}
