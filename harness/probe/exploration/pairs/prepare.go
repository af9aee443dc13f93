package pairs

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// party is one of the requests that run together.
type party struct {
	name     string
	of       target.Target
	endpoint *target.Endpoint
}

func (x *Pairs) partiesNamed(endpoints []string) (parties []party) {
	for _, name := range endpoints {
		endpoint, _ := x.Bed.Target.Endpoint(name) // rig.ValidateTogether has found it
		if name = endpoint.Name(); len(x.Bed.Target.AllEndpoints()) == 1 || x.rivals != nil {
			name = "request"
		}
		parties = append(parties, party{name, x.Bed.Target, endpoint})
	}
	return parties
}

// prepareGroup prepares requests to endpoints that run together: what they need exists, and the servers know their statements.
func (x *Pairs) prepareGroup(ctx context.Context, parties []party) (err error) {
	if before := x.combination; before != nil && before.changed {
		if _, err := before.end(ctx, nil); err != nil {
			return err
		}
	}
	if err := x.Pins.Unpin(ctx); err != nil {
		return err
	}
	c := &requestGroup{x: x, charges: map[string]bool{}, created: map[string]int{}, leftWork: new(atomic.Bool)}
	c.mostSent = map[string]int{}
	user := x.Bed.Accounts.Users[0].ID
	sender := target.Sender{Key: x.Bed.Target.Key.NewKey(), User: user}
	if err := x.Bed.SetUp(ctx, []target.Sender{sender}, nil, nil); err != nil {
		return err
	}
	c.saved = x.Bed.Saved(sender)
	for _, p := range parties {
		c.endpoints, c.of = append(c.endpoints, p.endpoint), append(c.of, p.of)
	}
	for i, endpoint := range c.endpoints {
		name := parties[i].name
		same, nth := 0, 0
		for n, other := range c.endpoints {
			if other == endpoint {
				same++
				if n <= i {
					nth++
				}
			}
		}
		if same > 1 {
			name = fmt.Sprintf("%s %d", name, nth)
		}
		c.names = append(c.names, name)
		// Where setup names something by {{unique}}, all requests mean that.
		if c.seeds = append(c.seeds, sender.Key); i > 0 && x.Opts.Keys != rig.SameKey && !x.Bed.Target.SetupUsesUnique() {
			c.seeds[i] = x.Bed.Target.Key.NewKey()
		}
	}
	if len(x.Bed.Target.Setup) > 0 && x.Ops.Traits().DeclaresWork {
		if _, err := x.Ops.End(ctx, operation.Together, c.sentSoFar()); err != nil {
			return err
		}
	}
	c.compareDeliveries(ctx)
	if err := x.Pins.Pin(ctx); err != nil {
		return err
	}
	x.noteUncomparedKeys()
	x.Record(rig.Entry{Testbed: x.Testbed, Group: c.names})
	x.combination, x.Endpoint, x.Rewarm = c, c.endpoints[0], c.warmUp
	x.Use(c)
	x.Keeper.Broke() // these requests have opened no connection yet
	return x.Keeper.Ready(ctx)
}

// warmUp lets the servers open their connections, and prepare their statements.
func (c *requestGroup) warmUp(ctx context.Context) error {
	for range c.warmUps() {
		if _, err := c.fresh(ctx); err != nil {
			return err
		}
		for request := range c.names {
			c.send(ctx, request)
		}
	}
	if _, err := c.end(ctx, nil); err != nil {
		return err
	}
	c.warm, c.x.warmedPairs = true, true
	return nil
}

// warmUps is how often warmUp sends the requests. In a store of keys, the second time shows which names are generated.
func (c *requestGroup) warmUps() int {
	holdsKeys := func(n *store.Named) bool { return n.Driver.Keys }
	switch x := c.x; {
	case !x.IsShort(), !x.warmedPairs && (!x.Lease.Used || x.Lease.Unsettled):
		return rig.WarmUps
	case slices.ContainsFunc(x.Bed.Attached().All(), holdsKeys):
		return 2
	case x.Resumes():
		return 0
	}
	return 1
}
