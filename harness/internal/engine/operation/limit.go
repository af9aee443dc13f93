package operation

import (
	"context"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// A rate limit in the memory of a process ends with that process. Once its size is known, this file restarts a server
// between two operations, before it would refuse one.

// limiting is what a runner knows of the rate limits of its servers.
type limiting struct {
	gauges sync.Map // *gauge by *target.Replica
}

func (r *Runner) limits() *LimitWatch { return r.waits.Limits }

// WatchesLimits reports whether the stage has another way past a limit than to wait.
func (r *Runner) WatchesLimits() bool {
	return r.limits() != nil && !r.bed.Target.Renewal().Way().Restarts
}

// Limited is an error once a limit has stopped the runner. No operation begins or is judged then.
func (r *Runner) Limited() error {
	if _, met := r.limits().of(r); met {
		return throttle.Error{}
	}
	return nil
}

// PassLimit lets the runner go on after a limit, which has cut short nothing that is judged.
func (r *Runner) PassLimit() {
	limit, met := r.limits().of(r)
	if !met {
		return
	}
	if limit.InProcess && limit.byItself {
		r.Expect(Waits{Allowance: limit.Served})
	}
	r.limits().met.Delete(r)
}

// mayRenew reports whether the next operation works on a new process. A single one may have a session in its memory,
// and only a rewind repeats the log-in.
func (r *Runner) mayRenew() bool {
	return len(r.bed.Replicas) > 1 || len(r.bed.Target.Setup) == 0 || r.way().Rewinds
}

// renewIfAlone is Renew where no probe can have an earlier operation in mind.
func (r *Runner) renewIfAlone(ctx context.Context) error {
	if at, _ := r.state(); at != unused && !r.way().Rewinds {
		return r.Limited()
	}
	_, err := r.Renew(ctx)
	return err
}

// Renew restarts the servers whose limit is near, and returns their numbers, from 1. No operation may be open.
func (r *Runner) Renew(ctx context.Context) (renewed []int, _ error) {
	if err := r.Limited(); err != nil || r.waits.Allowance == 0 || !r.WatchesLimits() || !r.mayRenew() {
		return nil, err
	}
	var used []*target.Replica
	anyNear := false
	for _, server := range r.bed.Replicas {
		g := r.gaugeOf(server)
		g.longest.Store(max(g.longest.Load(), g.stretch.Swap(0)))
		if server.Running() && g.served() > r.waits.Allowance/3 { // side by side, further starts take no further time
			used, renewed = append(used, server), append(renewed, server.Number)
			anyNear = anyNear || isNear(r.waits.Allowance, g.served(), int(g.longest.Load()))
		}
	}
	if !anyNear {
		return nil, nil
	}
	r.finish(ctx)
	r.note(func(p *progress) { p.contiguous = false })
	return renewed, r.restartForLimit(ctx, used...)
}

// isNear reports whether the next operation may not fit into what is left of an allowance. longest is the most that
// one has needed.
func isNear(allowance, served, longest int) bool {
	const least = 3 // a request and two repetitions
	return served+min(max(longest, least, allowance/10), (allowance+1)/2) > allowance
}

// RenewForRetries restarts a server whose limit the retries of the open operation have used up. It reports whether the
// server takes requests again. The only server may hold the key in its memory, so that is the last resort.
func (r *Runner) RenewForRetries(ctx context.Context, server *target.Replica) bool {
	limit, _ := r.limits().of(r)
	helps := limit.InProcess && limit.byItself && len(r.bed.Replicas) > 1
	if !helps && !r.way().Restarts || r.restartForLimit(ctx, server) != nil { // the next operation reports an error
		return false
	}
	r.PassLimit()
	return true
}

// restartForLimit fails if a start removes the work of earlier requests.
func (r *Runner) restartForLimit(ctx context.Context, servers ...*target.Replica) error {
	return r.observer.CheckStart(ctx, func(ctx context.Context) error {
		return rewinder.Restart(ctx, r.bed, r.Killed, servers...)
	})
}
