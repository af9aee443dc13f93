package renew

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Filler keeps a balance or a stock from running out under load. It needs a runner that observes its testbed.
type Filler struct {
	Ops        operation.Runner
	Client     *service.Client
	Executions float64 // that a stock must last for

	Scarce    []string // the places that might not have lasted
	Filled    []string // those of them that were raised
	MayRunOut bool     // some could not be
}

// Fill raises what the requests of an endpoint take from, for each user. controls are the changes of its fresh controls.
// The user's own queries may state what a stock is, and a store that runs already is not ours, so those stay as they are.
func (f *Filler) Fill(ctx context.Context, e *target.Endpoint, controls [][]effect.Change) {
	t, users := f.Client.Target, f.Client.Bed.Accounts.Users
	if len(t.StepsOf(e.Sender("", users[0].ID), target.SetupForKey)) > 0 && !t.Running() { // its setup may take from one too
		controls = [][]effect.Change{f.execute(ctx, e, users[0]), f.execute(ctx, e, users[0])}
	}
	places := ScarceFor(f.Executions, controls...)
	if f.mayRaise(places) {
		for _, user := range users {
			f.raise(ctx, places, f.execute(ctx, e, user))
		}
	}
}

// FillFirst is Fill before any other request, for a stock that would not even last for the controls.
func (f *Filler) FillFirst(ctx context.Context, e *target.Endpoint) {
	const beforeTraffic = 100 // executions, at most
	users := f.Client.Bed.Accounts.Users
	last := f.execute(ctx, e, users[0])
	if len(Taken(last, beforeTraffic)) == 0 {
		return
	}
	second := f.execute(ctx, e, users[0])
	places := ScarceFor(beforeTraffic, last, second)
	if len(Taken(second, beforeTraffic)) > 0 {
		last = second
	} else if len(f.Client.Target.StepsOf(e.Sender("", users[0].ID), target.SetupForKey)) == 0 { // the first has taken all
		for _, s := range Taken(last, 1) {
			if s.step > 1 { // a 1 may be a flag
				places = append(places, s.Place.String())
			}
		}
	}
	if f.mayRaise(places) {
		f.raise(ctx, places, last)
		for _, user := range users[1:] {
			f.raise(ctx, places, f.execute(ctx, e, user))
		}
	}
}

// Raise applies one of Sums before any request.
func (f *Filler) Raise(ctx context.Context, sum capture.Scale) {
	place := effect.Place{Table: sum.Table, Column: sum.Column}.String()
	if f.mayRaise([]string{place}) && f.Ops.Observer().Edit(ctx, sum) == nil {
		f.Filled = schedule.AddNew(f.Filled, place)
	}
}

// mayRaise notes some scarce places.
func (f *Filler) mayRaise(places []string) bool {
	t := f.Client.Target
	isOurs := len(t.AlwaysQueries()) == 0 && !t.HasRunningStore() && !t.Running()
	f.Scarce, f.MayRunOut = schedule.AddNew(f.Scarce, places...), f.MayRunOut || len(places) > 0 && !isOurs
	return len(places) > 0 && isOurs
}

// raise fills the rows from which an execution has taken at some places.
func (f *Filler) raise(ctx context.Context, places []string, changes []effect.Change) {
	for _, s := range Taken(changes, f.Executions) {
		switch {
		case !slices.Contains(places, s.Place.String()):
		case f.Ops.Observer().Edit(ctx, s.Filled(f.Executions)) != nil:
			f.MayRunOut = true
		default:
			f.Filled = schedule.AddNew(f.Filled, s.Place.String())
		}
	}
}

// execute returns the changes of one new request and its setup.
func (f *Filler) execute(ctx context.Context, e *target.Endpoint, user target.Account) []effect.Change {
	ended, _ := f.Ops.Run(ctx, operation.Operation{ // the traffic shows what keeps a request from working
		Purpose: operation.Control,
		Prepare: func(context.Context) error { return nil },
		Send: func(ctx context.Context) (operation.Sent, error) {
			key, err := f.Client.PrepareKeyAt(ctx, e, user)
			if err == nil {
				_, err = f.Client.Ask(ctx, f.Client.Bed.URLs()[0], e, target.Usual, user, key)
			}
			return operation.Sent{OtherRoutes: true}, err
		},
	})
	return ended.Window.Changes
}
