package pairs

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Requests that run together may leave jobs. This file finds them.

// followJobs makes the jobs wait during each schedule, and run one at a time after it.
func (c *requestGroup) followJobs(ctx context.Context) error {
	x := c.x
	err := x.FindJobs(ctx, nil, explore.Probe{
		Prepare: c.newKeys,
		Send:    func(ctx context.Context) bool { return c.send(ctx, 0).Answer.Status != 0 },
	})
	c.leftWork.Store(false)
	if err == nil && x.Resumes() {
		return x.MeasureRequest(ctx, false)
	}
	if err == nil {
		_, err = c.fresh(ctx)
	}
	if err != nil {
		return err
	}
	err = x.Stage.FindLateSteps(ctx, func() { c.send(ctx, 0) })
	x.FindOtherStores()
	_, ending := c.end(ctx, nil)
	return errors.Join(err, ending)
}

func (c *requestGroup) isOneEndpoint() bool {
	return !slices.ContainsFunc(c.endpoints, func(e *target.Endpoint) bool { return e != c.endpoints[0] })
}
