package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file keeps a balance or a stock from running out under load that the user has not measured out.

// fillFirst raises those that would not last for the single requests before the traffic.
func (r *run) fillFirst(ctx context.Context) error {
	if !r.Spread || r.Target.Running() || r.Target.HasRunningStore() || r.Target.Evidence.By == target.ByOperation {
		return nil
	}
	f := renew.Filler{Ops: r.ops, Client: r.client, Executions: r.mostExecutions()}
	if !r.observer.Active() { // a serial control has its own by now
		defer r.ops.Observe(ctx, r.started).Close()
	}
	for _, sum := range r.raises {
		f.Raise(ctx, sum)
	}
	for _, name := range r.Scenario.Routes() {
		if e, _ := r.Target.Endpoint(name); !e.NoKey && !e.UsesPosition() {
			f.FillFirst(ctx, e)
		}
	}
	r.filled = f.Filled
	return ctx.Err()
}

// fillStocks raises the numbers from which the controls have taken, if they may not last.
func (r *run) fillStocks(ctx context.Context) error {
	f := r.fill(ctx, r)
	r.stocks, r.mayRunOut, r.filled = f.Scarce, f.MayRunOut, schedule.AddNew(f.Filled, r.filled...)
	r.handsOn = r.handsOn && !r.mayRunOut
	for _, place := range r.filled {
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "filled", Value: place + ", which might have run out"})
	}
	if len(r.filled) > 0 {
		r.Scenario.Workload.Phases = slices.Clone(r.Scenario.Workload.Phases)
		for i := range r.Scenario.Workload.Phases {
			r.Scenario.Workload.Phases[i].Refused = 0 // such a request may now be covered
		}
		r.input.Spec = r.Scenario.Workload
	}
	return r.saveScenario()
}

// fill raises what the controls of a run have taken from: of this one, or of the one that it mirrors.
func (r *run) fill(ctx context.Context, of *run) renew.Filler {
	f := renew.Filler{Ops: r.ops, Client: r.client, Executions: of.mostExecutions()}
	if !r.Spread || r.shared {
		return f
	}
	controls := of.freshControls()
	for _, route := range slices.Sorted(maps.Keys(controls)) {
		e, _ := r.Target.Endpoint(route)
		var changes [][]effect.Change
		for _, w := range controls[route] {
			changes = append(changes, w.Changes)
		}
		f.Fill(ctx, e, changes)
	}
	return f
}

// mostExecutions leaves room for setup requests, and for keys that several users and routes get. It counts from the controls on.
func (r *run) mostExecutions() float64 {
	keys := 0.0
	for _, ph := range r.Scenario.Workload.Phases {
		keys += max(float64(ph.Keys), workload.Arrived(ph))
	}
	if r.follows != nil {
		return r.follows.executions + 4*keys
	}
	return 4 * keys
}

// freshControls lists the controls under a new key, by route.
func (r *run) freshControls() map[string][]effect.Window {
	facts, byRoute := r.observer.Facts(), map[string][]effect.Window{}
	for _, route := range facts.Routes {
		if route.Main {
			route.Controls = slices.Concat(facts.Controls, route.Controls)
		}
		for _, w := range route.Controls {
			if w.Kind == effect.Fresh {
				byRoute[route.ID] = append(byRoute[route.ID], w)
			}
		}
	}
	return byRoute
}

// noteRanOut names a stock that the traffic has used up.
func (r *run) noteRanOut(traffic []effect.Change) {
	isElsewhere := func(c effect.Change) bool {
		return c.Old == nil || !slices.ContainsFunc(r.stocks, func(place string) bool { return strings.HasPrefix(place, c.TableName()) })
	}
	for _, s := range renew.Taken(slices.DeleteFunc(slices.Clone(traffic), isElsewhere), 1) {
		if slices.Contains(r.stocks, s.Place.String()) {
			r.facts.Doubts = schedule.AddNew(r.facts.Doubts, fmt.Sprintf("%s has run out, and could not be filled. Begin with more, such as by reset.sql", s.Place))
		}
	}
}
