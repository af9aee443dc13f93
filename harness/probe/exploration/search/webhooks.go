package search

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// withWebhookActors replaces the duplicates of a request by the senders of webhooks.
func (x *Searcher) withWebhookActors(s explore.Scenario) (explore.Scenario, error) {
	a, fresh, judge, request := x.Webhooks(), s.Fresh, s.Judge, s.Actors[0].Act
	switch {
	case a == nil:
		return s, nil
	case a.Err != nil:
		return s, fmt.Errorf("%w: %s: %w", target.ErrMisfit, x.Opts.Target.File(), a.Err)
	case !a.Ever && x.Observer.Active():
		return s, fmt.Errorf("%w: %s: calls: the request made no call that a line under webhooks announces; check after or events",
			target.ErrMisfit, x.Opts.Target.File())
	}
	var answered atomic.Bool
	s.Name = fmt.Sprintf("%s: %s, and the webhooks about its calls", x.Bed.Target.Name, x.Endpoint.Scope)
	s.Actors[0] = explore.Actor{Name: "request", Act: func(ctx context.Context, c explore.Case) explore.Play {
		play := request(ctx, c)
		answered.Store(x.Succeeded(play))
		return play
	}}
	for n, name := range rig.WebhookActors {
		s.Actors[1+n] = a.Sender(n, name, answered.Load)
	}
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		c, err := fresh(ctx)
		answered.Store(false)
		a.Begin(c)
		return c, err
	}
	s.Judge = func(ctx context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		clear(plays[1 : 1+len(rig.WebhookActors)]) // the contract is about the answers to clients
		if _, err := x.RestartAfterCrash(ctx); err != nil {
			return schedule.Outcome{}, err
		}
		plays, _ = x.settle(ctx, c, plays) // a retry may make further calls
		if _, err := x.AwaitWork(ctx, nil); err != nil {
			return schedule.Outcome{}, err
		}
		if e := a.DeliverRest(ctx, c, x.Succeeded(plays[0])); e != nil {
			x.Judge.Note(invariant.Judgement{Open: []string{fmt.Sprintf(
				"the webhook %s was never accepted after a schedule; its last delivery was answered %d", e.Name, e.Last.Shown())}})
		}
		return judge(ctx, c, plays)
	}
	return s, nil
}
