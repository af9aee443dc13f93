package pairs

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/target"
)

// The files compete*.go play the trials of package compete. Of two different requests, only the stored work must match
// a serial order.

// Compete returns the joined results of all races, and what the other trials have shown.
func (x *Pairs) Compete(ctx context.Context, o explore.Options) (schedule.Result, compete.Outcome, error) {
	r := &trialRunner{x: x, search: o, own: x.partiesNamed(x.Opts.Together)}
	r.all = schedule.Result{
		Name: x.Bed.Target.Name + ": two different requests", Complete: true, Reduced: true, Preemptions: schedule.Unbounded,
	}
	options := x.rivals.Options
	var err error
	options.Alone, err = r.checkQuota(ctx)
	if err != nil {
		return r.all, compete.Outcome{}, err
	}
	outcome, err := compete.Run(ctx, r, options)
	r.all.NotChecked = schedule.AddNew(r.all.NotChecked, outcome.NotChecked...)
	for _, g := range outcome.Gaps {
		x.NoteGap(&r.all, g)
	}
	return r.all, outcome, errors.Join(err, x.Pins.ReleaseRows(ctx))
}

// trialRunner implements compete.Runner.
type trialRunner struct {
	x      *Pairs
	search explore.Options
	own    []party // the main request, twice
	all    schedule.Result
}

func (r *trialRunner) Service() compete.Service {
	x, c, t := r.x, r.x.combination, r.x.Bed.Target
	s := compete.Service{
		Target: t, Users: min(len(t.Users), len(x.Bed.Accounts.Users)), NotCompared: x.notCompared(),
		Jobs: x.Jobs.WorkingJobs(), Allowance: x.Ops.Waits().Allowance,

		NewValues:         len(t.Setup) > 0 || c.endpoints[0].UsesUnique(target.Usual) || x.HasAmounts(),
		Slow:              x.Ops.Traits().Slow,
		Stepless:          len(x.NoSteps()) > 0,
		WorksAfterAnswer:  x.Ops.Traits().HasBackgroundWork || x.Ops.Traits().WorksLate,
		RefusesDuplicates: x.Contract.MayRefuseCompleted(),
	}
	s.Requests[0], s.Header = c.render(0, c.seeds[0])
	s.Requests[1], _ = c.render(1, c.seeds[1])
	return s
}

func (r *trialRunner) Prepare(ctx context.Context, opponent *compete.Opponent) error {
	parties := slices.Clone(r.own)
	if opponent != nil {
		parties[0].name = r.x.rivals.Route
		parties[1] = party{opponent.Name, opponent.Way, mainEndpoint(opponent.Way)}
	}
	err := errors.Join(r.x.Pins.ReleaseRows(ctx), r.x.prepareGroup(ctx, parties))
	r.x.combination.events = opponent != nil && opponent.Events
	return err
}

func mainEndpoint(t target.Target) *target.Endpoint {
	endpoint, _ := t.Endpoint(contract.ServiceRoute) // each target has it
	return endpoint
}

func (r *trialRunner) Rows(ctx context.Context) (compete.Rows, error) { return r.x.Pins.Rows(ctx) }

func (r *trialRunner) Assume(text string) {
	r.x.Judge.Note(invariant.Judgement{Assumed: []string{text}})
}

// notCompared lists the places that requests together may change in any way.
func (x *Pairs) notCompared() []string {
	if x.rivals == nil {
		return x.Bed.Target.NotCompared
	}
	return slices.Concat(x.Bed.Target.NotCompared, x.rivals.NotWork)
}
