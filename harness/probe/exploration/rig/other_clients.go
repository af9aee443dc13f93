package rig

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// checkAlone precedes each trial, also the replay of a finding. It fails once another client is seen to send the same
// request, which it may begin to do long after the check. Without a visit, the same changes may be those of a job that a
// fault has set off.
func (x *Rig) checkAlone(ctx context.Context) error {
	if !x.Observer.Active() || testbed.Visits(x.Bed) == 0 {
		return nil
	}
	if !x.Known.Snapshot().WatchedVisitors && measure.WatchVisitors(ctx, x.Ops) {
		x.Learn(calibration.Calibration{WatchedVisitors: true})
	}
	why := effect.AboutOtherClients(x.Observer.Facts())
	if why == "" {
		return nil
	}
	x.Learn(calibration.Calibration{OtherClients: why})
	return errors.New(why)
}
