package rig

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Close stops everything that was started, also when ctx has ended.
func (x *Rig) Close(ctx context.Context) error {
	err := x.Leave(ctx)
	if x.closeJournal != nil {
		err = errors.Join(err, x.closeJournal(ctx))
	}
	return err
}

// Leave closes the testbed, or gives it back. Later calls do nothing.
func (x *Rig) Leave(ctx context.Context) error {
	if x.left {
		return nil
	}
	x.left = true
	state := x.stateOfTestbed(ctx)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer cancel()
	if x.Stage != nil {
		x.Stage.ResumeJobs()
	}
	var errs []error
	for _, client := range x.Clients {
		client.Close()
	}
	if state != pool.Spoilt {
		errs = append(errs, x.Bed.ReleasePaths())
	} else if x.Bed != nil {
		if x.Opts.Target.Idle { // they have nothing to finish
			errs = append(errs, x.Keeper.Kill(x.Keeper.Servers()...))
		}
		errs = append(errs, x.Bed.StopReplicas(ctx))
	}
	if x.Judge != nil {
		errs = append(errs, x.Judge.Close(ctx))
	}
	if x.Stage != nil {
		errs = append(errs, x.Stage.Close(ctx))
	}
	if x.Ops != nil {
		errs = append(errs, x.Ops.Close(ctx))
	}
	errs = append(errs, x.Side.close(ctx))
	return errors.Join(append(errs, x.Lease.End(ctx, state))...)
}

// NoteResult keeps other probes from a testbed after an error, and from its data after a finding, or after a doubt that
// may be an open key.
func (x *system) NoteResult(violations int, doubts verdict.Doubts, err error) {
	x.Spoilt = x.Spoilt || err != nil
	x.Changed = x.Changed || violations > 0 || !pool.LeaveNothing(doubts.All())
}

// stateOfTestbed says how the exploration leaves its testbed.
func (x *Rig) stateOfTestbed(ctx context.Context) pool.State {
	if x.Aim != NoFaults {
		x.Lease.NoteFaults()
	}
	switch {
	case x.Lease == nil, !x.Lease.Shared, x.Spoilt, x.Keeper.Record().Hung, ctx.Err() != nil:
		return pool.Spoilt
	case x.Aim == AtRequests && x.Ops.Traits().HasBackgroundWork && !x.hasNoJobLeft(ctx): // a job may come again when its lease ends
		return pool.Spoilt
	case x.Changed:
		return pool.Changed
	case len(x.Opts.Together) > 0:
		return x.stateAfterPairs(ctx)
	case x.Aim == NoFaults:
		return pool.Working
	case x.Recovered:
		return pool.Recovered
	}
	return pool.Struck
}

// stateAfterPairs puts the data back if it can.
func (x *Rig) stateAfterPairs(ctx context.Context) pool.State {
	switch {
	case !x.MayHandBack, x.Check() == nil, x.Ops.Traits().HasBackgroundWork, !x.Pins.HandBack(ctx):
		return pool.Changed
	case x.Ops.Traits().Exclusive:
		return pool.Working
	}
	return pool.Rewound
}

// hasNoJobLeft reports whether queues show all background work, and are empty.
func (x *Rig) hasNoJobLeft(ctx context.Context) bool {
	return x.Stage.OnlyConsumes() && x.Bed.Attached().Jobs.Losing() == "" && x.Bed.Backlog(ctx) == 0
}
