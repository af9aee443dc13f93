package operation

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// This file counts the requests of each server, and finds out where a rate limit is kept. A wrong guess costs a start,
// and decides no verdict.

// shortPatience is enough for a limit per second. For a longer one, a restart or a rewind is quicker.
const shortPatience = 3 * time.Second

// gauge implements throttle.Gauge.
type gauge struct {
	r      *Runner
	server *target.Replica

	begun, ended atomic.Int64 // attempts
	byItself     atomic.Bool  // it has asked no store before its last 429
	stretch      atomic.Int64 // requests since it could last be renewed
	longest      atomic.Int64 // of those stretches
}

// Gauge returns that of a server, from 1. Each sender must use it.
func (r *Runner) Gauge(server int) throttle.Gauge {
	if server < 1 || server > len(r.bed.Replicas) {
		return throttle.NoGauge{}
	}
	return r.gaugeOf(r.bed.Replicas[server-1])
}

func (r *Runner) gaugeOf(server *target.Replica) *gauge {
	g, _ := r.gauges.LoadOrStore(server, &gauge{r: r, server: server})
	return g.(*gauge)
}

func (g *gauge) served() int { return g.r.bed.Attached().Served.Of(g.server.Process()) }

func (g *gauge) Sending() func(limited bool) (sure bool) {
	bed, watch := g.r.bed, g.r.limits()
	if watch == nil {
		return throttle.NoGauge{}.Sending()
	}
	process, number, before := g.server.Process(), g.begun.Add(1), rewinder.SentBy(bed, g.server)
	wasAlone := g.ended.Load() == number-1
	return func(limited bool) bool {
		g.ended.Add(1)
		if !limited {
			g.stretch.Add(1)
			watch.served.Add(process)
			bed.Attached().Served.Add(process)
			return false
		}
		byItself := rewinder.SentBy(bed, g.server) == before && len(bed.Attached().Unordered()) == 0
		g.byItself.Store(byItself)
		return byItself && wasAlone && g.begun.Load() == number
	}
}

func (g *gauge) Patience() time.Duration {
	switch {
	case !g.r.WatchesLimits():
		return throttle.Patience
	case g.r.Limited() != nil:
		return 0
	}
	return shortPatience
}

func (g *gauge) GiveUp() { g.giveUp(false) }

func (g *gauge) giveUp(ofSetup bool) {
	r := g.r
	if !r.WatchesLimits() {
		return
	}
	limit := Limit{Served: g.served(), Rewinds: r.bed.Target.Renewal().Way().Rewinds, OfSetup: ofSetup}
	limit.Inherited = limit.Served > r.limits().served.Of(g.server.Process())
	limit.byItself = g.byItself.Load()
	limit.InProcess = (limit.byItself || limit.Rewinds || ofSetup) && limit.Served > 0 && r.mayRenew()
	if r.tried == nil || limit.InProcess && limit.Inherited { // otherwise that experiment finds the way past it
		r.limits().met.LoadOrStore(r, limit)
	}
}

// notingLimit returns a prepare that tells of a limit for setup requests. The last server gets those.
func (r *Runner) notingLimit(prepare func(context.Context) error) func(context.Context) error {
	if r.limits() == nil || len(r.bed.Replicas) == 0 {
		return prepare
	}
	g := r.gaugeOf(r.bed.Replicas[len(r.bed.Replicas)-1])
	return func(ctx context.Context) error {
		before := g.served()
		err := prepare(ctx)
		for range g.served() - before {
			g.stretch.Add(1)
			r.limits().served.Add(g.server.Process())
		}
		if errors.As(err, new(throttle.Error)) && r.tried == nil {
			g.giveUp(true)
		}
		return err
	}
}
