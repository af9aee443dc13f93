// Package ratelimit gets a test past the rate limit of a service.
//
// A limit in the memory of a process ends with that process. If a server answers 429 after 100 requests, its allowance
// is 100. A Limiter then restarts it between two operations, once it has served about 90 requests.
package ratelimit

import (
	"cmp"
	"context"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// Servers are the server processes of a testbed, numbered from 1.
type Servers interface {
	Count() int
	Running(server int) bool
	// Process identifies the present process of a server. A restart changes it.
	Process(server int) any
	// Served counts the requests that each process has let in, also for earlier stages.
	Served() *throttle.Counts
	// SentToStores counts the bytes that a server has sent to the stores.
	SentToStores(server int) int64
	// HasUnseenStore reports whether a server can ask a store without sending a byte, as with a file.
	HasUnseenStore() bool
	Resets() Resets

	// FinishWork waits for the work of the latest operation.
	FinishWork(context.Context)
	// Restart fails if a start removes the work of earlier requests.
	Restart(ctx context.Context, servers ...int) error
}

// Resets says what happens to the servers between two operations.
type Resets struct {
	Chosen   renewal.Way // for the service
	InUse    renewal.Way // on this testbed. Under load, for example, the data never go back
	Choosing bool        // an experiment tries the ways
	HasSetup bool        // operations need setup requests, such as a log-in
}

// Limiter keeps the servers of one testbed below their rate limit.
type Limiter struct {
	// Allowance is the number of requests that a process takes until its limit. It is 0 if no limit was met.
	Allowance int
	// Watch is that of the stage. If it is nil, requests can only wait for a limit.
	Watch *Watch

	servers Servers
	gauges  sync.Map // *gauge by the number of its server
}

// New returns a limiter that knows of no limit.
func New(s Servers) *Limiter { return &Limiter{servers: s} }

// Watches reports whether the stage has another way past a limit than to wait.
func (l *Limiter) Watches() bool { return l.Watch != nil && !l.servers.Resets().Chosen.Restarts }

// Limited is an error once a request has waited for a limit in vain. No operation begins or is judged then.
func (l *Limiter) Limited() error {
	if _, met := l.Watch.of(l); met {
		return throttle.Error{}
	}
	return nil
}

// PassLimit lets operations go on after a limit that has cut short nothing that is judged.
func (l *Limiter) PassLimit() {
	limit, met := l.Watch.of(l)
	if !met {
		return
	}
	if limit.InProcess && limit.byItself {
		l.Allowance = Smaller(l.Allowance, limit.Served)
	}
	l.Watch.met.Delete(l)
}

// Smaller returns the smaller of two allowances. 0 means no limit, so Smaller(0, 100) is 100.
func Smaller(a, b int) int { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// mayRenew reports whether the next operation works on a new process. A single server may have a session in its
// memory, and only a rewind repeats the log-in.
func (l *Limiter) mayRenew() bool {
	resets := l.servers.Resets()
	return l.servers.Count() > 1 || !resets.HasSetup || resets.InUse.Rewinds
}

// Renew restarts the servers whose limit is near, and returns their numbers. No operation may be open.
func (l *Limiter) Renew(ctx context.Context) (renewed []int, _ error) {
	if err := l.Limited(); err != nil || l.Allowance == 0 || !l.Watches() || !l.mayRenew() {
		return nil, err
	}
	anyNear := false
	for server := 1; server <= l.servers.Count(); server++ {
		g := l.gaugeOf(server)
		g.longest.Store(max(g.longest.Load(), g.stretch.Swap(0)))
		if l.servers.Running(server) && g.served() > l.Allowance/3 { // side by side, further starts take no further time
			renewed = append(renewed, server)
			anyNear = anyNear || isNear(l.Allowance, g.served(), int(g.longest.Load()))
		}
	}
	if !anyNear {
		return nil, nil
	}
	l.servers.FinishWork(ctx)
	return renewed, l.servers.Restart(ctx, renewed...)
}

// isNear reports whether the next operation may not fit into what is left of an allowance. longest is the most that
// one operation has needed.
func isNear(allowance, served, longest int) bool {
	const least = 3 // a request and two repetitions
	return served+min(max(longest, least, allowance/10), (allowance+1)/2) > allowance
}

// RenewForRetries restarts a server whose limit the retries of the open operation have used up. It reports whether the
// server takes requests again. The only server may hold the key in its memory, so its restart is the last resort.
func (l *Limiter) RenewForRetries(ctx context.Context, server int) bool {
	limit, _ := l.Watch.of(l)
	helps := limit.InProcess && limit.byItself && l.servers.Count() > 1
	if !helps && !l.servers.Resets().InUse.Restarts {
		return false
	}
	err := l.servers.Restart(ctx, server)
	if err != nil { // the next operation reports it
		return false
	}
	l.PassLimit()
	return true
}
