package pairs

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// No step shows the end of a job in a store inside the service, and a round cannot be played again. So a round that
// would fail gets the time of a job before its rows go back, and so do its serial orders. Other rounds do not wait.

// lateWork is zero outside such rounds.
type lateWork struct {
	within  time.Duration // that a job may take beyond the wait of each operation
	stayed  []string      // the harms that were still there after that time
	waiting bool          // the serial orders that run now get that time
	waited  bool          // some have had it
}

// expectLateWork precedes the rounds. It runs the serial orders first, so that the first round need not wait. They also
// show in which stores the requests change rows.
func (c *requestGroup) expectLateWork(ctx context.Context) error {
	traits := c.x.Ops.Traits()
	if traits.Timing.Lag >= traits.WorkWithin {
		return nil
	}
	orders := serial.End{Answers: make([]serial.Answer, len(c.names))}.OrdersToCompare()
	if err := c.playWholeOrders(ctx, orders); err != nil || !c.x.Pins.CanPreview() {
		return err
	}
	c.late.within = traits.WorkWithin - traits.Timing.Lag
	return c.learn(ctx, orders[:1], false)
}

// awaitLateRound waits while the rows of the open round show a new harm.
func (c *requestGroup) awaitLateRound(ctx context.Context, plays []explore.Play) (err error) {
	if c.late.within == 0 {
		return nil
	}
	var harm string
	isNew := func() bool {
		harm, err = c.previewHarm(ctx, plays)
		return harm != "" && !slices.Contains(c.late.stayed, harm)
	}
	if !isNew() {
		return err
	}
	if ended := c.x.Ops.Await(ctx, wait.While(isNew, c.late.within)); ended != nil {
		return ended
	}
	c.late.stayed = schedule.AddNew(c.late.stayed, harm)
	return err
}

// previewHarm is the harm of the open round if it ended now. While identical runs differ, an end that none of them has
// counts as a harm, since further runs may agree and then fail the round.
func (c *requestGroup) previewHarm(ctx context.Context, plays []explore.Play) (harm string, err error) {
	now := operation.Result{Window: c.x.Ops.Changes(ctx)}
	now.Rows, now.Drawn, err = c.x.Pins.Preview(ctx)
	if err != nil {
		return "", err
	}
	end, err := c.endOf(ctx, now, plays, maps.Clone(c.charges))
	if err != nil {
		return "", err
	}
	end = c.asSchedule(end)
	_, isKnown := c.orders.Match(end)
	if _, _, varies := c.orders.FindVaryingRuns(); varies && !isKnown {
		return "an end that cannot be compared yet", nil
	}
	return c.harmOf(end), nil
}

// harmOf is what the serial orders hold against an end; "" for nothing, or for its answers alone.
func (c *requestGroup) harmOf(e serial.End) string {
	_, violated := invariant.JudgeSerial(&c.orders, e, c.names)
	if len(violated) == 0 || violated[0].Minor {
		return ""
	}
	return violated[0].Harm
}

// learnLate gives the serial orders the same time, once. It reports whether one then ends like a round.
func (c *requestGroup) learnLate(ctx context.Context, e serial.End) (found bool, _ error) {
	if c.late.within == 0 || c.late.waited || c.harmOf(e) == "" {
		return false, nil
	}
	c.late.waiting, c.late.waited = true, true
	err := c.learn(ctx, e.OrdersToCompare(), true)
	c.late.waiting = false
	_, found = c.orders.Match(e)
	return found, err
}

// awaitLateOrder follows the last request of a serial order.
func (c *requestGroup) awaitLateOrder(ctx context.Context) error {
	if !c.late.waiting {
		return nil
	}
	return service.Pause(ctx, c.late.within)
}
