package ratelimit

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
)

// This file counts the requests of each server, and finds out where a rate limit is kept. A wrong guess costs a start,
// and decides no verdict.

// shortPatience is enough for a limit per second. For a longer one, a restart or a rewind is quicker.
const shortPatience = 3 * time.Second

// gauge implements throttle.Gauge.
type gauge struct {
	*Limiter
	server int

	begun, ended atomic.Int64 // attempts
	byItself     atomic.Bool  // it has asked no store before its last 429
	stretch      atomic.Int64 // requests since it could last be renewed
	longest      atomic.Int64 // of those stretches
}

// Gauge returns the gauge of a server, from 1. Each sender must use it.
func (l *Limiter) Gauge(server int) throttle.Gauge {
	if server < 1 || server > l.servers.Count() {
		return throttle.NoGauge{}
	}
	return l.gaugeOf(server)
}

func (l *Limiter) gaugeOf(server int) *gauge {
	g, _ := l.gauges.LoadOrStore(server, &gauge{Limiter: l, server: server})
	return g.(*gauge)
}

func (g *gauge) served() int { return g.servers.Served().Of(g.servers.Process(g.server)) }

func (g *gauge) Sending() func(limited bool) (sure bool) {
	watch := g.Watch
	if watch == nil {
		return throttle.NoGauge{}.Sending()
	}
	process, number, before := g.servers.Process(g.server), g.begun.Add(1), g.servers.SentToStores(g.server)
	wasAlone := g.ended.Load() == number-1
	return func(limited bool) bool {
		g.ended.Add(1)
		if !limited {
			g.stretch.Add(1)
			watch.served.Add(process)
			g.servers.Served().Add(process)
			return false
		}
		byItself := g.servers.SentToStores(g.server) == before && !g.servers.HasUnseenStore()
		g.byItself.Store(byItself)
		return byItself && wasAlone && g.begun.Load() == number
	}
}

func (g *gauge) Patience() time.Duration {
	switch {
	case !g.Watches():
		return throttle.Patience
	case g.Limited() != nil:
		return 0
	}
	return shortPatience
}

func (g *gauge) GiveUp() { g.giveUp(false) }

func (g *gauge) giveUp(ofSetup bool) {
	if !g.Watches() {
		return
	}
	resets := g.servers.Resets()
	limit := Limit{Served: g.served(), Rewinds: resets.Chosen.Rewinds, OfSetup: ofSetup}
	limit.Inherited = limit.Served > g.Watch.served.Of(g.servers.Process(g.server))
	limit.byItself = g.byItself.Load()
	limit.InProcess = (limit.byItself || limit.Rewinds || ofSetup) && limit.Served > 0 && g.mayRenew()
	if !resets.Choosing || limit.InProcess && limit.Inherited { // otherwise that experiment finds the way past it
		g.Watch.met.LoadOrStore(g.Limiter, limit)
	}
}

// WatchSetup returns a prepare that tells of a limit for setup requests. The last server gets those requests.
func (l *Limiter) WatchSetup(prepare func(context.Context) error) func(context.Context) error {
	if l.Watch == nil || l.servers.Count() == 0 {
		return prepare
	}
	g := l.gaugeOf(l.servers.Count())
	return func(ctx context.Context) error {
		before := g.served()
		err := prepare(ctx)
		for range g.served() - before {
			g.stretch.Add(1)
			l.Watch.served.Add(g.servers.Process(g.server))
		}
		if errors.As(err, new(throttle.Error)) && !l.servers.Resets().Choosing {
			g.giveUp(true)
		}
		return err
	}
}
