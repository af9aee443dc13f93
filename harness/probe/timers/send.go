package timers

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// sent is the operation of a route on one testbed.
type sent struct {
	body     string
	setup    []effect.Change
	window   effect.Window
	executed bool
}

// send runs that operation. With the same seed, each testbed gives it the same key and values.
func (r *Route) send(ctx context.Context, s *pool.Session, seed uint64, retries bool) (out sent, err error) {
	testbed.AsRoute(s.Testbed, r.traffic.Target, func() {
		client, user, urls := s.Operations.Client(operation.WarmUp), s.Accounts.Users[0], s.URLs()
		client.Seed = seed
		if check := r.traffic.Known.Check; check != nil {
			client.Contract.Meanings = check.Meanings
		}
		s.Operations.Expect(r.traffic.Known.Waits)
		endpoint, _ := client.Target.Endpoint(contract.ServiceRoute)
		var key string
		_, err = s.Operations.Run(ctx, operation.Operation{
			Purpose: operation.Experiment,
			Prepare: func(ctx context.Context) (err error) {
				key, err = client.PrepareKey(ctx, user)
				out.setup = s.Operations.EndWindow(ctx).Changes
				return err
			},
			Send: func(ctx context.Context) (operation.Sent, error) {
				answer, err := client.Ask(ctx, urls[0], endpoint, target.Usual, user, key)
				if err == nil && !contract.Success(answer.Status) {
					err = errors.New(answer.Refusal(client.Target))
				}
				if err == nil && retries { // other stages judge its answer
					_, err = client.Ask(ctx, urls[len(urls)-1], endpoint, target.Usual, user, key)
				}
				return operation.Sent{Executed: true}, err
			},
		})
		values := target.Values{Key: key, Saved: s.Saved(target.Sender{Key: key, User: user.ID})}
		request, _ := client.Target.Sent(endpoint, target.Usual, key, values, user.Headers)
		out.body = string(request.Body)
	})
	out.window = s.Operations.EndWindow(ctx)
	return out, err
}

// dropUsualWork takes the tables out of a window that requests change by themselves. The other stages judge those.
func dropUsualWork(w *effect.Window, controls []effect.Window) {
	usual := map[string]bool{}
	for _, control := range controls {
		for _, c := range control.Changes {
			usual[c.TableName()] = true
		}
	}
	w.Changes = slices.DeleteFunc(slices.Clone(w.Changes), func(c effect.Change) bool { return usual[c.TableName()] })
}
