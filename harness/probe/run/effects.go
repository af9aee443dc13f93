package run

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// fileEffects holds what the controls and the traffic have changed.
const fileEffects = "effects.json.gz"

// runControls begins to capture changes, and finds out what single requests do.
func (r *run) runControls(ctx context.Context) error {
	r.openObserver(ctx)
	r.controls.Thorough = r.handsOn // a short look can miss a relay, and later scenarios take these controls
	r.controls.Learn(ctx, controls.WithClient(r.client), controls.Further(r.ops, r.Target, r.judgesKeyless())...)
	r.controls.Prove(ctx, r.client)
	r.controls.LearnRoutes(ctx, r.client, r.furtherRequests())
	r.Target = r.ops.Waits().Complete(r.Target) // for the testbed of a serial control
	if r.lender.Known.Check != nil {            // a stage with a testbed of its own must not ask what the check has settled
		r.controls.Experiment(ctx, r.client)
	}
	return r.readControls(ctx)
}

// judgesKeyless reports whether the scenario needs controls without a key.
func (o Options) judgesKeyless() bool {
	claimed := o.Scenario.Invariants
	return len(claimed) == 0 || slices.Contains(claimed, contract.KeyMissing.Invariant())
}

// readControls notes what the controls show.
func (r *run) readControls(ctx context.Context) (err error) {
	if err := r.observer.CheckReached(); err != nil {
		return err
	}
	r.observer.Update(func(f *effect.Facts) { f.Doubled = r.client.Doubled })
	r.doubtDeclinedRoutes()
	model := r.observer.Model()
	r.live.Keyless = model.SharedKeylessAnswer()
	if does := model.OneRequest(); len(does) > 0 {
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "one " + r.Target.Words().Request, Value: strings.Join(does, ", ")})
	}
	if r.observer.FindWitness() != "" {
		r.client.Captured = r.observer.Executions
	}
	if e := r.Target.Evidence; e.Metrics != "" && e.By == target.ByOperation && !r.Target.Running() {
		if r.counted, err = evidence.Counters(ctx, r.metricsURLs()); err != nil {
			return fmt.Errorf("read the servers' counters: %w", err)
		}
	}
	return ctx.Err()
}

// furtherRequests lists those of the scenario that need controls of their own.
func (o Options) furtherRequests() (list []controls.Asked) {
	if o.Target.Running() || o.Target.Evidence.By == target.ByOperation {
		return nil
	}
	for _, phase := range o.Scenario.Workload.Phases {
		mix := phase.Mix
		if len(mix) == 0 {
			mix = map[string]int{contract.ServiceRoute: 1}
		}
		for _, name := range slices.Sorted(maps.Keys(mix)) {
			e, found := o.Target.Endpoint(name)
			if !found || mix[name] == 0 {
				continue
			}
			for _, kind := range []target.Kind{target.Usual, target.Other} {
				isListed := func(a controls.Asked) bool { return a.Endpoint.Name() == e.Name() && a.Kind == kind }
				if (kind == target.Usual || phase.Shape == "rivals") && !slices.ContainsFunc(list, isListed) {
					list = append(list, controls.Asked{Endpoint: e, Kind: kind})
				}
			}
		}
	}
	return list
}

func (r *run) openObserver(ctx context.Context) {
	lost := slices.DeleteFunc(r.bed.Attached().All(), func(n *store.Named) bool {
		return !slices.Contains(r.losing, fault.Target(n.Driver.Part))
	})
	r.observer = r.ops.Observe(ctx, r.started, lost...)
	r.controls = controls.New(r.ops)
	for _, n := range lost {
		r.observer.NotChecked("changes in " + n.Driver.Title + ", because the scenario makes it lose data")
	}
}

// dropControls removes the rows and counts of the controls from evidence that names operations, since they belong to none.
func (r *run) dropControls(set *evidence.Set) {
	for name, before := range r.counted {
		if _, known := set.Counters[name]; known {
			set.Counters[name] -= before
		}
	}
	control := r.client.Asked
	set.Orders = slices.DeleteFunc(set.Orders, func(o evidence.Order) bool { return control(o.Key) })
	set.Audits = slices.DeleteFunc(set.Audits, func(a evidence.Audit) bool { return control(a.Key) })
	set.Replays = slices.DeleteFunc(set.Replays, func(a evidence.Audit) bool { return control(a.Key) })
	set.Records = slices.DeleteFunc(set.Records, func(k evidence.Record) bool { return control(k.Key) })
	set.Charges = slices.DeleteFunc(set.Charges, func(c evidence.Charge) bool { return control(c.Key) })
}

// afterTraffic is a fresh operation at the first server. The run may have stopped all processes. A full quota outlasts
// their restart, unlike the damage that a fault has done to a worker.
func (r *run) afterTraffic(restarts bool) operation.Operation {
	return controls.Fresh(func(ctx context.Context, kind effect.Kind, _ int) (controls.Request, error) {
		k := r.ops.Keeper()
		start := k.Start
		if restarts {
			start = k.Replace
		}
		for _, n := range append([]int{1}, k.Companions()...) {
			if err := start(ctx, n); err != nil {
				return controls.Request{}, err
			}
		}
		return controls.WithClient(r.client)(ctx, kind, 0)
	}, 0)
}

// isConvicted reports whether a run fails without the totals. A test goes on unless work was lost or repeated, because
// it weighs the findings later.
func (r *run) isConvicted(v verdict.Verdict) bool {
	return slices.ContainsFunc(v.Findings, func(f verdict.Finding) bool {
		ofWork := f.Invariant == "at-most-once" || f.Invariant == "acked-durable"
		return f.Fails() && (ofWork || r.lender.Known.Check == nil && !invariant.Minor(f.Invariant)) && slices.ContainsFunc(f.Violations, standsAlone)
	})
}

// standsAlone reports whether a violation stays if the traffic is not compared.
func standsAlone(v verdict.Violation) bool {
	return v.Repeated || !slices.ContainsFunc(v.Rows, func(r history.Row) bool { return r.Table == evidence.DriftTable })
}

func saveEffects(dir string, facts effect.Facts) error {
	w, err := journal.Create(filepath.Join(dir, fileEffects))
	if err != nil {
		return err
	}
	w.Add(facts)
	return w.Close()
}

func loadEffects(dir string) (facts effect.Facts, err error) {
	err = journal.Read(filepath.Join(dir, fileEffects), func(f effect.Facts) { facts = f })
	return facts, err
}

// addEffects compares the effects in a run directory. Runs of version 1 have no such file: their evidence holds the
// results of their comparisons.
func addEffects(in *invariant.Input, dir string, run verdict.Run, declare func(*effect.Declared), unread *error) {
	_, written := run.Digests[fileEffects]
	facts, err := loadEffects(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !written:
		return
	case err != nil:
		in.Effects.Missing = []string{"the captured changes could not be read: " + err.Error()}
		return
	}
	declare(&facts.Declared)
	in.Traffic = &invariant.Traffic{Model: effect.Classify(facts), Changes: changesOf(dir, facts, unread)}
	in.Controls = slices.DeleteFunc(slices.Clone(facts.Controls), func(w effect.Window) bool { return w.Kind == effect.Serial })
}
