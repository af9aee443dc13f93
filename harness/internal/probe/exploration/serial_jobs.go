package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Requests that run together may leave jobs. This file runs those jobs before the rows are compared.

// followJobs makes the jobs wait during each schedule, and run one at a time after it.
func (c *requestGroup) followJobs(ctx context.Context) error {
	x := c.x
	err := x.findJobs(ctx, explore.Probe{
		Prepare: func(ctx context.Context) (err error) {
			if c.changed { // the stage has waited for the work
				_, err = c.restore(ctx, nil)
			}
			c.newKeys()
			return err
		},
		Send: func(ctx context.Context) bool { return c.send(ctx, 0).Answer.Status != 0 },
	})
	if c.leftWork.Store(false); err == nil {
		_, err = c.fresh(ctx)
	}
	if err != nil {
		return err
	}
	err = x.stage.FindLateSteps(ctx, func() { c.send(ctx, 0) })
	x.findOtherStores()
	_, ending := c.end(ctx, nil)
	return errors.Join(err, ending)
}

// awaitJobs waits for what goes on after the answers.
func (c *requestGroup) awaitJobs(ctx context.Context) error {
	_, err := c.x.ops.End(ctx, operation.Together, operation.Sent{Executed: c.leftWork.Swap(false), OtherRoutes: !c.isOneEndpoint()})
	return err
}

func (c *requestGroup) isOneEndpoint() bool {
	return !slices.ContainsFunc(c.endpoints, func(e *target.Endpoint) bool { return e != c.endpoints[0] })
}
