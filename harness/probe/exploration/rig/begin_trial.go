package rig

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
)

// BeginTrial begins the operation of a schedule, a round or a crash point.
func (x *Rig) BeginTrial(ctx context.Context) (c explore.Case, err error) {
	if x.Observer.Active() { // otherwise earlier trials may still be judged
		x.Window, x.Aged, x.Outlasted, x.DidAllWork = nil, false, false, false
	}
	if err := x.renewLimits(ctx); err != nil {
		return c, err
	}
	if err := x.Keeper.Ready(ctx); err != nil {
		return c, err
	}
	if err := x.checkAlone(ctx); err != nil {
		return c, err
	}
	if err := x.checkStillExecutes(ctx); err != nil {
		return c, err
	}
	if err := x.Ops.Begin(ctx, operation.Trial, x.prepareCase(&c)); err != nil {
		return c, err
	}
	x.Logs.Store(new(service.MarkLogs(x.Bed)))
	if x.Observer.Active() {
		x.Window = &Window{Began: time.Now(), CompareDelayed: x.Observer.WatchDelayedJobs(ctx)}
	}
	return c, nil
}

// SentBy describes the requests of a trial. Their work must come if a request has succeeded.
func (x *Rig) SentBy(plays []explore.Play) operation.Sent {
	return operation.Sent{Executed: slices.ContainsFunc(plays, x.Succeeded)}
}

// AwaitWork waits for the work of some requests in the middle of a trial, such as that of a last retry.
func (x *Rig) AwaitWork(ctx context.Context, plays []explore.Play) (operation.Result, error) {
	return x.Ops.End(ctx, operation.Trial, x.SentBy(plays))
}
