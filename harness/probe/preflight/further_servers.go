package preflight

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// The first requests of a check go to one server. The others start when those have worked, so a set-up that fails costs
// one start. The requests also show whether the servers may have their own views of the files.

// beginsWithOne is true if chooseWay sends the first requests, and no reset has to reach each process.
func beginsWithOne(t target.Target) bool {
	return t.MayRewind() && !t.Consumes() && t.Reset.Request.Path == ""
}

// serversFor is how many servers a testbed has in the end.
func serversFor(n pool.Needs) int { return cmp.Or(n.Replicas, n.Target.Start.Replicas) }

// startFurther starts the servers that the testbed lacks.
func (c *targetCheck) startFurther(ctx context.Context) error {
	running := len(c.Bed.Replicas)
	if !beginsWithOne(c.Target) || max(running, c.servers) < 2 {
		return nil
	}
	if testbed.WantsOwnViews(c.Bed) {
		if _, err := c.chooseViews(ctx); err != nil {
			return err
		}
	} else if running >= c.servers {
		return nil
	}
	err := c.startServers(ctx)
	if errors.As(err, new(testbed.FurtherProcessError)) && c.triesOwnViews(ctx) {
		err = c.startServers(ctx)
	}
	if c.unstarted = err; err != nil || running >= c.servers {
		return err
	}
	c.addSuccess("start: %s in all, ready on %s", service.Processes(len(c.Bed.Replicas)), strings.Join(c.Bed.URLs(), ", "))
	c.hasJustStarted = true
	return nil
}

// startServers starts them on the data of the first start, if these can go back. A start may create rows, or drop tables.
func (c *targetCheck) startServers(ctx context.Context) error {
	if err := operation.GoBack(ctx, c.ops); err != nil {
		return err
	}
	if err := testbed.MoveServers(ctx, c.Bed); err != nil {
		return err
	}
	c.fresh.Store(0) // the next request is the first for their connections
	return testbed.StartServers(ctx, c.Bed, c.servers)
}

// chooseViews reports whether further servers get their own views.
func (c *targetCheck) chooseViews(ctx context.Context) (apart bool, _ error) {
	if err := operation.GoBack(ctx, c.ops); err != nil {
		return false, err
	}
	return testbed.ChooseViews(ctx, c.Bed, func() bool {
		defer wait.ForLog() // a session may be saved after the answer
		return c.worksAtFirst(ctx)
	}), nil
}

func (c *targetCheck) worksAtFirst(ctx context.Context) bool {
	other := targetCheck{Client: c.Client, endpoint: c.endpoint}
	_, _, refused := other.sendFresh(ctx, c.Bed.URLs()[0], true)
	return refused == nil
}

// triesOwnViews reports whether a server that has ended beside the first gets another start, in a view of its own.
func (c *targetCheck) triesOwnViews(ctx context.Context) bool {
	if !beginsWithOne(c.Target) || !slices.ContainsFunc(c.Bed.Replicas, hasEnded) || !testbed.MayGainByOwnViews(c.Bed) {
		return false
	}
	apart, _ := c.chooseViews(ctx) // the end of the server says more
	return apart
}

// sendFirstToAll is sendFirst, with one more try for each of two things that the start of a further server may do. It
// may end only after it has opened its port. And it may empty the tables, which loses what reset and setup have made.
func (c *targetCheck) sendFirstToAll(ctx context.Context) error {
	err := c.sendFirst(ctx)
	switch {
	case c.refused == nil:
		return err
	case c.refused.isUnanswered() && c.awaitEnd(ctx) && c.triesOwnViews(ctx):
		if c.unstarted = c.startServers(ctx); c.unstarted != nil {
			return c.unstarted
		}
	case c.hasJustStarted && c.mayHaveLostData():
		if operation.GoBack(ctx, c.ops) != nil || testbed.Refill(ctx, c.Bed) != nil { // its rows may still be there
			return err
		}
	default:
		return err
	}
	c.refused, c.failed, c.whyRefused = nil, false, ""
	return c.sendFirst(ctx)
}

// awaitEnd reports whether a server has ended. A launcher ends a moment after its program.
func (c *targetCheck) awaitEnd(ctx context.Context) (ended bool) {
	wait.ForLateWrite(ctx, func() bool { return !slices.ContainsFunc(c.Bed.Replicas, hasEnded) })
	return slices.ContainsFunc(c.Bed.Replicas, hasEnded)
}

// mayHaveLostData reports whether the very first request was refused, and needs data from before the further starts.
func (c *targetCheck) mayHaveLostData() bool {
	t, r := c.Target, c.refused
	hasReset := len(t.Reset.Command) > 0 || t.Reset.SQL+t.Reset.File != ""
	keepsSetup := len(t.Setup) > len(t.Steps(target.SetupForKey)) && !c.ops.Traits().Exclusive
	return c.key == "" && !r.isUnanswered() && (hasReset || keepsSetup)
}
