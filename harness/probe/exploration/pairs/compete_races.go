package pairs

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

// This file plays the trials whose requests run at once.

func (r *trialRunner) Race(ctx context.Context, t compete.Trial) (goOn bool, _ error) {
	if c := r.x.combination; t.Vary != (compete.Variation{}) && r.x.rivals.Itself {
		c.names = []string{c.names[0], "request 2 (another " + t.Vary.Name() + ")"}
		c.limitKnown = true // from the race of two equal requests
	}
	if c := r.x.combination; t.Retried {
		defer func(names []string) { c.names = names }(c.names)
		c.names = []string{c.names[0], c.names[1] + schedule.AndRetry}
	}
	return r.judge(ctx, t, func() (schedule.Result, error) { return r.x.meet(ctx, r.search) })
}

// judge plays a race against new serial orders, and adds its result to the earlier results.
func (r *trialRunner) judge(ctx context.Context, t compete.Trial, race func() (schedule.Result, error)) (goOn bool, err error) {
	var edited compete.Result
	if len(t.Edits) > 0 {
		edited, err = r.Run(ctx, compete.Trial{Edits: t.Edits})
	} else {
		err = r.x.Pins.ReleaseRows(ctx)
	}
	if err != nil {
		return false, err
	}
	c, restore := r.use(t)
	defer restore()
	if c.raced {
		c.forgetOrders()
	}
	c.raced, c.edited = true, edited.Rows
	part, err := race()
	r.all = r.all.WithJobs(part)
	r.all.Rounds = part.Rounds
	r.all.Actors, r.all.Jobs = nil, 0 // the facts of all pairs count
	return ctx.Err() == nil && (r.search.KeepGoing || r.all.Violating+len(r.all.Afterwards) == 0), err
}

func (r *trialRunner) RaceFor(ctx context.Context, t compete.Trial, shows func(compete.Result) bool) (duty.Raised, error) {
	c, restore := r.use(t)
	defer restore()
	x, s, raised := r.x, c.Scenario(), duty.Held
	s.Judge = func(ctx context.Context, _ explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		end, err := c.end(ctx, plays)
		if err == nil && shows(compete.Result{Played: true, Answers: end.Answers, Rows: c.undone}) {
			raised = duty.Raced
		}
		return schedule.Outcome{}, errors.Join(err, x.Keeper.Revive(ctx))
	}
	if len(x.NoSteps()) == 0 {
		o := x.Fitted(r.search, s)
		o.Hurried = true
		searched, err := x.SearchWithinLimit(ctx, s, o)
		if err != nil || raised == duty.Held && !searched.Searched() {
			return duty.Unfinished, err
		}
		if len(x.Bed.Attached().Unordered()) == 0 {
			return raised, nil
		}
	}
	defer func(was bool) { x.Opts.OneProcess = was }(x.Opts.OneProcess)
	x.Opts.OneProcess = true
	for round := 0; round < rivalRounds && raised == duty.Held; round++ {
		_, err := search.PlayFreely(ctx, s)
		if err != nil {
			return "", err
		}
	}
	return raised, nil
}

// pair names the routes of the requests, whichever of them is being tested; "" unless they are two.
func (c *requestGroup) pair() string {
	if c.x.rivals == nil || c.isOneEndpoint() || c.trial.Retried || c.names[1] == "another "+c.names[0] {
		return ""
	}
	return result.JoinNames(c.names...)
}

// eventOrder is how untested names the question about it.
const eventOrder = "event-order"

// askAboutOrder asks about two webhooks that leave one row in different states when they are swapped.
func (c *requestGroup) askAboutOrder() []result.Question {
	if t := c.x.Bed.Target; !c.events || c.trial.Retried || t.AnyOrder || slices.Contains(t.Untested, eventOrder) {
		return nil
	}
	difference := serial.StateDependence(&c.orders, c.names)
	if difference == "" {
		return nil
	}
	return []result.Question{{
		Kind: result.InFlow, Place: "the order of events", Text: "A provider delivers its events in any order, and " + difference,
		Fixes: []result.Fix{
			{If: "each order must end the same", Field: "any_order", Value: "true"},
			{If: "the order may matter", Field: result.FieldUntested, Value: eventOrder, List: true},
		},
	}}
}
