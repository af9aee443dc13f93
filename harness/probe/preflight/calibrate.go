package preflight

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// beginFresh measures a request under a new key. Before the second one, it notes what the stores have got so far:
// during the first, clients may still set their connections up.
func (c *targetCheck) beginFresh() (end func()) {
	if c.fresh.Add(1) == 2 {
		c.sent = c.Bed.FaultSystem().Use()
	}
	return c.meter.Begin()
}

// noteStart looks at the last server, which has had no request so far. Many servers listen before they connect.
func (c *targetCheck) noteStart(ctx context.Context) error {
	servers := c.Bed.Replicas
	isSilent := func() bool { return len(servers) > 1 && testbed.SentBy(c.Bed, servers[len(servers)-1]) == 0 }
	if c.hasJustStarted {
		wait.ForLateWrite(ctx, isSilent)
	}
	c.silentStart = isSilent()
	return nil
}

func (c *targetCheck) noteServing(context.Context) error {
	bed := c.Bed
	c.learn(calibration.Calibration{Serving: calibration.Serving{
		StartTook:   bed.OpenTook(),
		RequestTook: c.meter.Pace(bed).Request,
		OtherStores: len(service.StoresInUse(bed)) > 0,
		Stepless:    len(bed.Attached().Unordered()) > 0 || testbed.Sent(bed) == 0,
		SilentStart: c.silentStart,
	}})
	return nil
}

func (c *targetCheck) noteCalibration() {
	c.learn(calibration.Calibration{Check: &calibration.Check{
		Controls: c.controls, Meanings: c.Contract.Meanings, Pace: c.meter.Pace(c.Bed), Doubled: c.Doubled,
		Unused: c.Bed.FaultSystem().Use().Unchanged(c.sent),
	}})
}

// finishCalibration finds out what the check itself does not need: the durable effects of a request, and what successes
// look like.
func (c *targetCheck) finishCalibration(ctx context.Context) error {
	stop, err := c.meter.CountEffects(ctx, c.Bed)
	if err != nil {
		return errors.Join(err, stop())
	}
	before := c.fresh.Load()
	endpoints := c.Target.AllEndpoints()
	for i := range endpoints {
		var earlier []service.Answer
		if endpoints[i].Name() == c.endpoint.Name() {
			earlier = []service.Answer{c.answer, c.again}
		}
		err = errors.Join(err, service.LearnAnswers(ctx, c.Client, &endpoints[i], earlier))
	}
	if err == nil && c.fresh.Load() == before { // the answers have needed no request
		_, err = c.ops.Run(ctx, controls.Fresh(controls.WithClient(c.Client), 0))
	}
	return errors.Join(err, stop())
}
