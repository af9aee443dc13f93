package run

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file keeps a balance or a stock from running out under load that the user has not measured out.

// fillStocks raises the numbers from which the controls have taken, if they may not last.
func (r *run) fillStocks(ctx context.Context) error {
	if !r.Spread || r.shared {
		return nil
	}
	controls := r.freshControls()
	for _, route := range slices.Sorted(maps.Keys(controls)) {
		if places := renew.ScarceFor(r.mostExecutions(), controls[route]...); places != nil {
			r.scarce, r.stocks = append(r.scarce, route), append(r.stocks, places...)
		}
	}
	if r.fill(ctx) {
		r.Scenario.Workload.Phases = slices.Clone(r.Scenario.Workload.Phases)
		for i := range r.Scenario.Workload.Phases {
			r.Scenario.Workload.Phases[i].Refused = 0 // such a request may now be covered
		}
		r.input.Spec = r.Scenario.Workload
	}
	return r.saveScenario()
}

// mostExecutions leaves room for setup requests, and for keys that several users and routes get.
func (r *run) mostExecutions() float64 {
	keys := 0.0
	for _, ph := range r.Scenario.Workload.Phases {
		keys += max(float64(ph.Keys), workload.Arrived(ph))
	}
	return 4 * keys
}

// freshControls lists the changes of each fresh control, by route.
func (r *run) freshControls() map[string][][]effect.Change {
	facts, byRoute := r.observer.Facts(), map[string][][]effect.Change{}
	for _, route := range facts.Routes {
		if route.Main {
			route.Controls = slices.Concat(facts.Controls, route.Controls)
		}
		for _, w := range route.Controls {
			if w.Kind == effect.Fresh {
				byRoute[route.ID] = append(byRoute[route.ID], w.Changes)
			}
		}
	}
	return byRoute
}

// fill lets each user send one request to each route that takes from a stock, and raises that. The user's own
// queries may state what a stock is, and a store that runs already is not ours, so those stay as they are.
func (r *run) fill(ctx context.Context) (filled bool) {
	if len(r.scarce) > 0 && (len(r.Target.AlwaysQueries()) > 0 || r.Target.HasRunningStore() || r.Target.Running()) {
		r.mayRunOut = true
		return false
	}
	for _, route := range r.scarce {
		e, _ := r.Target.Endpoint(route)
		for _, user := range r.bed.Accounts.Users {
			for _, s := range renew.Taken(r.execute(ctx, e, user), r.mostExecutions()) {
				if !slices.Contains(r.stocks, s.Place.String()) {
					continue
				}
				if s.Change.Store.HoldsKeys() || r.observer.Edit(ctx, s.Filled(r.mostExecutions())) != nil {
					r.mayRunOut = true
					continue
				}
				fact := verdict.Fact{Name: "filled", Value: s.Place.String() + ", which might have run out"}
				filled, r.Facts = true, schedule.AddNew(slices.Clip(r.Facts), fact)
			}
		}
	}
	return filled
}

// execute returns the changes of one new request; nil if it fails.
func (r *run) execute(ctx context.Context, e *target.Endpoint, user target.Account) []effect.Change {
	var key string
	ended, _ := r.ops.Run(ctx, operation.Operation{ // the traffic shows what keeps a request from working
		Purpose: operation.Control,
		Prepare: func(ctx context.Context) (err error) {
			key, err = r.client.PrepareKeyAt(ctx, e, user)
			return err
		},
		Send: func(ctx context.Context) (operation.Sent, error) {
			_, err := r.client.Ask(ctx, r.urls()[0], e, target.Usual, user, key)
			return operation.Sent{OtherRoutes: true}, err
		},
	})
	return ended.Window.Changes
}

// noteRanOut names a stock that the traffic has used up.
func (r *run) noteRanOut(traffic []effect.Change) {
	if len(r.stocks) == 0 {
		return
	}
	for _, s := range renew.Taken(traffic, 1) {
		if slices.Contains(r.stocks, s.Place.String()) {
			r.facts.Doubts = schedule.AddNew(r.facts.Doubts, fmt.Sprintf("%s has run out, and could not be filled. Begin with more, such as by reset.sql", s.Place))
		}
	}
}
