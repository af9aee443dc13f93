package observe

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// LearnDeliveries sends one operation to each ordered pair of some endpoints, one delivery after the other.
func (o *Observer) LearnDeliveries(ctx context.Context, c *service.Client, endpoints []*target.Endpoint) {
	o.idle(ctx, 0)
	for _, first := range endpoints {
		for _, other := range endpoints {
			if first == other || !o.Active() {
				continue
			}
			d, err := o.deliver(ctx, c, first, other)
			if err != nil {
				o.Missing("the effects of several deliveries could not be compared, because a request failed: " + err.Error())
				return
			}
			o.Update(func(f *effect.Facts) { f.Deliveries = append(f.Deliveries, d) })
		}
	}
}

func (o *Observer) deliver(ctx context.Context, c *service.Client, first, other *target.Endpoint) (effect.Deliveries, error) {
	d, user := effect.Deliveries{Names: [2]string{first.Name(), other.Name()}}, c.Bed.Accounts.Users[0]
	wait := max(o.wait, service.Promptly/2)
	key, err := c.NewKey(ctx, user)
	if err != nil {
		return d, err
	}
	sleep(ctx, wait)
	o.Begin(ctx)
	endpoints := []*target.Endpoint{first, first, other}
	for i, w := range []*effect.Window{&d.First, &d.Again, &d.Other} {
		a, err := c.Ask(ctx, c.Bed.URLs()[0], endpoints[i], target.Usual, user, key)
		if err != nil {
			return d, fmt.Errorf("%s: %w", endpoints[i].Name(), err)
		}
		sleep(ctx, wait)
		*w = o.Take(ctx, effect.Repetition)
		w.Key, w.Answer = key, string(a.Body)
	}
	d.First.Kind = effect.Fresh
	return d, ctx.Err()
}
