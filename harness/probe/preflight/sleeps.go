package preflight

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
)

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
