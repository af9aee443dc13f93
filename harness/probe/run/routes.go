package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// checkRoutes takes each route out of the load whose new requests do not succeed. Such a run cannot pass.
func (r *run) checkRoutes(ctx context.Context) error {
	if !r.Spread || r.Target.Evidence.By == target.ByOperation || r.Share != nil { // shares must agree on their plan
		return nil
	}
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	for _, name := range r.Scenario.Routes() {
		e, _ := r.Target.Endpoint(name)
		if e.Name() == main.Name() || e.UsesPosition() {
			continue
		}
		why, err := r.checkRoute(ctx, e)
		if err != nil {
			return err
		}
		if why != "" {
			r.Scenario = r.Scenario.Without(name)
			r.facts.Doubts = append(r.facts.Doubts, NoLoad(target.NameOfRoute(r.Target, e), why))
		}
	}
	r.input.Spec = r.Scenario.Workload
	return r.saveScenario()
}

// checkRoute sends two requests, since some work only once.
func (r *run) checkRoute(ctx context.Context, e *target.Endpoint) (why string, err error) {
	for n, urls := 0, r.urls(); n < 2 && why == "" && err == nil; n++ {
		why, err = r.client.CheckEndpoint(ctx, urls[n%len(urls)], e)
	}
	if errors.Is(err, service.ErrTargetFile) { // its setup was refused
		return err.Error(), nil
	}
	return why, err
}

// NoLoad is the doubt about a protected route that a run has left out.
func NoLoad(route, why string) string {
	return fmt.Sprintf("%s got no load: %s. If it needs none, write untested: [%q]", route, why, route)
}

// aimAtKeys gives each fault on the key store the table that the controls have shown. Without one, the fault is left out.
func (r *run) aimAtKeys(context.Context) error {
	isOpen := func(f fault.Spec) bool { return f.Target() == fault.Keys && f.Statement == "" }
	if !slices.ContainsFunc(r.Scenario.Faults, isOpen) {
		return nil
	}
	faults, statements := slices.Clone(r.Scenario.Faults), drivers.KeyStatements(effect.KeyStoreOf(r.observer.Facts()))
	for i := range faults {
		if isOpen(faults[i]) {
			faults[i].Statement = statements
		}
	}
	r.Scenario.Faults = slices.DeleteFunc(faults, isOpen)
	return r.saveScenario()
}

// use is what each part has got from the service so far.
func (r *run) use() fault.Use {
	system := r.bed.FaultSystem()
	use := system.Use()
	if use[fault.PaymentProvider] = 0; system.Provider != nil {
		use[fault.PaymentProvider] = system.Provider.Calls()
	}
	return use
}

func (r *run) countUse(context.Context) error {
	if r.NoteUnused != nil {
		r.usedBefore = r.use()
	}
	return nil
}

func (r *run) noteUnused(context.Context) error {
	if r.usedBefore == nil {
		return nil
	}
	use := r.use()
	if r.observer.Active() && r.bed.Provider == nil && len(r.Target.CountedCalls()) == 0 && !r.mayCall() {
		use[fault.PaymentProvider] = r.usedBefore[fault.PaymentProvider] // a process also calls by itself, as to report metrics
	}
	r.NoteUnused(use.Unchanged(r.usedBefore), r.ended.Unfinished == nil && len(r.facts.Doubts) == 0)
	return nil
}

// mayCall reports whether a new request has called another service. For a route without controls, any call of the traffic counts.
func (r *run) mayCall() bool {
	calls := func(w effect.Window) bool {
		return slices.ContainsFunc(w.Changes, func(c effect.Change) bool { return c.Store == effect.Calls })
	}
	fresh := r.freshControls()
	return slices.ContainsFunc(r.Scenario.Routes(), func(name string) bool {
		e, _ := r.Target.Endpoint(name)
		if controls := fresh[e.Name()]; controls != nil {
			return slices.ContainsFunc(controls, calls)
		}
		return !e.IsRead() && (calls(r.ended.Window) || r.observer.Facts().Spilled)
	})
}

// doubtDeclinedRoutes keeps a run from passing in which a route answers each new request with an error in a 200. A test
// has asked about that in its check.
func (r *run) doubtDeclinedRoutes() {
	if r.lender.Known.Check != nil {
		return
	}
	facts := r.observer.Facts()
	ofRoutes := [][]effect.Window{facts.Controls}
	for _, route := range facts.Routes {
		ofRoutes = append(ofRoutes, route.Controls)
	}
	for _, controls := range ofRoutes {
		if q, asks := invariant.AskIfAllDeclined(&r.contract.Meanings, controls); asks {
			r.facts.Doubts = schedule.AddNew(r.facts.Doubts, q.Text+" "+q.Fixes[0].String())
		}
	}
}
