package preflight

import (
	"context"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
)

// quickenPollers precedes the controls, so that they have the work of a worker that looks for it seldom.
func (c *targetCheck) quickenPollers(ctx context.Context) {
	if c.triedPollers = measure.MayPoll(c.ops); !c.triedPollers {
		return
	}
	fresh := func() operation.Operation { return controls.Fresh(controls.WithClient(c.Client), 0) }
	if pollers := measure.Pollers(ctx, c.ops, fresh); len(pollers) > 0 {
		c.ops.Expect(operation.Waits{Pollers: pollers})
		c.addSuccess("workers: the timer at %s takes the work on. The test fires it every %v", strings.Join(pollers, " and "), measure.PollPeriod)
	}
}

// measureSleeps follows each step that may have sent the first request.
func (c *targetCheck) measureSleeps(ctx context.Context) (err error) {
	if !c.triedSleeps && measure.HasSleeps(c.ops) {
		c.triedSleeps = true
		fresh := func() operation.Operation { return controls.Fresh(controls.WithClient(c.Client), 0) }
		err = c.ops.Shorten(measure.Sleeps(ctx, c.ops, fresh))
	}
	if sleeps := c.ops.Waits().Sleeps; len(sleeps) > 0 {
		c.learn(calibration.Calibration{Assumed: []string{sleeps.Assumption()}})
	}
	return err
}
