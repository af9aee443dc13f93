// Package pairs races different requests, and compares their end with that of the same requests one after the other.
// It takes a rig, lets package search order the steps, and returns confirmed findings.
package pairs

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// Open is the work of a rig.Opener.
func (x *Pairs) Open(ctx context.Context) error {
	x.MayHandBack = x.rivals != nil && len(x.rivals.Rivals) == 0
	if err := x.openTogether(ctx); err != nil {
		return err
	}
	return x.findOutOfScope(ctx)
}

// openTogether takes control of the proxies and prepares the requests.
func (x *Pairs) openTogether(ctx context.Context) error {
	x.Judge, x.Opening = &explore.Judge{}, nil
	if !x.Bed.Target.HasSchema() && !x.Resumes() { // the service may create its tables at the first request
		if err := x.AskOnce(ctx); err != nil {
			return err
		}
	}
	if err := x.Pins.TakeOver(ctx); err != nil { // only now, since that request may work only once
		return err
	}
	if err := x.OpenStage(ctx); err != nil {
		return err
	}
	if err := x.prepareGroup(ctx, x.partiesNamed(x.Opts.Together)); err != nil {
		return err
	}
	if x.rivals != nil {
		return x.combination.followJobs(ctx)
	}
	if _, err := x.combination.fresh(ctx); err != nil {
		return err
	}
	return x.Listen(ctx, func() { x.combination.send(ctx, 0) })
}

// SetEndpoints explores other endpoints from now on than those with which the exploration was opened. There must be as many.
func (x *Pairs) SetEndpoints(ctx context.Context, endpoints []string, keys rig.KeyUse) error {
	o := x.Opts
	o.Together, o.Keys = endpoints, cmp.Or(keys, rig.DifferentKeys)
	if err := rig.ValidateTogether(o); err != nil {
		return err
	}
	x.Opts = o
	return x.prepareGroup(ctx, x.partiesNamed(endpoints))
}

// ExplorePairs explores every pair of the target's endpoints, each also with itself. The exploration was opened for two requests. begin is called before
// each pair.
func (x *Pairs) ExplorePairs(ctx context.Context, o explore.Options, begin func(endpoints []string)) (out schedule.Pairs, err error) {
	out.Name = x.Bed.Target.Name + ": every pair of endpoints"
	all := x.Bed.Target.AllEndpoints()
	out.NotRun = len(all) * (len(all) + 1) / 2
	for i, first := range all {
		for _, second := range all[i:] {
			pair := schedule.Pair{Endpoints: []string{first.Name(), second.Name()}}
			begin(pair.Endpoints)
			if err = x.SetEndpoints(ctx, pair.Endpoints, x.Opts.Keys); err == nil {
				pair.Result, err = x.Explore(ctx, o)
			}
			if err != nil {
				out.Rank()
				return out, fmt.Errorf("%s: %w", strings.Join(pair.Endpoints, " and "), err)
			}
			out.Pairs, out.NotRun = append(out.Pairs, pair), out.NotRun-1
		}
	}
	out.Rank()
	return out, nil
}

// findOutOfScope names what a serial comparison does not put back.
func (x *Pairs) findOutOfScope(ctx context.Context) error {
	others, err := x.Bed.Stores().OtherDatabaseNames(ctx)
	if len(others) > 0 {
		x.Unclear = append(x.Unclear, "the service also uses the database "+strings.Join(others, " and ")+
			", which a serial comparison does not see; `idemstorm run race` tests it")
	}
	return err
}
