package controls

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// LearnDeliveries sends one operation to each ordered pair of some endpoints, one delivery after the other.
func (l *Learner) LearnDeliveries(ctx context.Context, c *service.Client, endpoints []*target.Endpoint) {
	measure.Idle(ctx, l.ops, operation.Result{})
	for _, first := range endpoints {
		for _, other := range endpoints {
			if first == other || !l.observer.Active() {
				continue
			}
			d, err := l.deliver(ctx, c, first, other)
			if err != nil {
				l.observer.Missing("the effects of several deliveries could not be compared, because a request failed: " + err.Error())
				return
			}
			l.observer.Update(func(f *effect.Facts) { f.Deliveries = append(f.Deliveries, d) })
		}
	}
}

func (l *Learner) deliver(ctx context.Context, c *service.Client, first, other *target.Endpoint) (effect.Deliveries, error) {
	d, user := effect.Deliveries{Names: [2]string{first.Name(), other.Name()}}, c.Bed.Accounts.Users[0]
	var key string
	o := operation.Operation{Purpose: operation.CarefulControl, Prepare: func(ctx context.Context) (err error) {
		key, err = c.PrepareKey(ctx, user)
		return err
	}}
	endpoints := []*target.Endpoint{first, first, other}
	for i, w := range []*effect.Window{&d.First, &d.Again, &d.Other} {
		var a service.Answer
		o.Send = func(ctx context.Context) (_ operation.Sent, err error) {
			a, err = c.Ask(ctx, c.Bed.URLs()[0], endpoints[i], target.Usual, user, key)
			return operation.Sent{OtherRoutes: true}, err
		}
		ended, err := l.ops.Run(ctx, o)
		if err != nil {
			return d, fmt.Errorf("%s: %w", endpoints[i].Name(), err)
		}
		*w = ended.Window
		w.Kind, w.Key, w.Answer = effect.Repetition, key, string(a.Body)
		o.Prepare = nil
	}
	d.First.Kind = effect.Fresh
	return d, ctx.Err()
}
