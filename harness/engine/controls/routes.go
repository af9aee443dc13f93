package controls

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Asked is a request that the traffic of a scenario sends.
type Asked struct {
	Endpoint *target.Endpoint
	Kind     target.Kind
}

// turn is one control of a route.
type turn struct {
	kind effect.Kind
	user int
}

var (
	// The first user asks twice, so that the id of a user does not look like that of an operation.
	ofRoute = []turn{{effect.Fresh, 0}, {effect.Repetition, 0}, {effect.Repetition, 0}, {effect.Fresh, 0}, {effect.Repetition, 0}, {effect.Fresh, 1}}
	ofMain  = []turn{{effect.Fresh, 1}} // beside those of Learn
)

// LearnRoutes follows Learn, and shows what one execution of each further request does. If work follows the answers,
// each control would take the time of a queue, so the totals judge those requests.
func (l *Learner) LearnRoutes(ctx context.Context, c *service.Client, further []Asked) {
	main, _ := c.Target.Endpoint(contract.ServiceRoute)
	routes := []effect.Route{{ID: main.Name(), Scope: c.Scope(main.Name()), Main: true}}
	for _, asked := range further {
		if !l.observer.Active() || l.ops.Traits().Lags {
			break
		}
		e := asked.Endpoint
		switch {
		case e.NoKey, e.NoReplay, e.UsesPosition(), !e.Has(asked.Kind):
		case e.Name() != main.Name() || asked.Kind != target.Usual:
			routes = append(routes, effect.Route{ID: e.Name(), Scope: c.Scope(e.Name()), Controls: l.sendTurns(ctx, c, asked, ofRoute)})
		case len(c.Target.Users) > 1:
			routes[0].Controls = l.sendTurns(ctx, c, asked, ofMain)
		}
	}
	l.observer.Update(func(f *effect.Facts) { f.Routes = routes })
}

// sendTurns returns nil unless each fresh request succeeds.
func (l *Learner) sendTurns(ctx context.Context, c *service.Client, asked Asked, turns []turn) (windows []effect.Window) {
	var request Request
	for n, t := range turns {
		var status int
		var answer []byte
		o := operation.Operation{Purpose: operation.Control, Send: func(ctx context.Context) (sent operation.Sent, err error) {
			status, answer, err = request.Send(ctx)
			return operation.Sent{OtherRoutes: true}, err
		}}
		if t.kind == effect.Fresh {
			users := c.Bed.Accounts.Users
			o.Prepare = at(c, asked, users[t.user%len(users)]).into(&request, t.kind, n)
		}
		ended, err := l.ops.Run(ctx, o)
		if err != nil || !l.observer.Active() || t.kind == effect.Fresh && !contract.Success(status) {
			return nil
		}
		if windows = append(windows, request.describe(ended.Window, t.kind, status, answer)); n == 0 && slices.Equal(turns, ofRoute) {
			l.observer.SkipIDs(ctx, ended.Window.Changes)
		}
	}
	return windows
}
