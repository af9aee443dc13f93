package pool

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/measure"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// A reload gives a running testbed the data of a route, in place of a start. Its processes remember other data, which
// can hide a fault or cause one. So each process must first do the usual work, and the caller trusts only a pass.

// turn is what the pool knows of one run of a stage.
type turn struct {
	known     calibration.Collector
	mayReload bool        // stock.mu guards it
	reloaded  atomic.Bool // it has got such a testbed
	remembers atomic.Bool // and a process of that has lasted until the end of the lease
}

// ForTurn returns the view for one run of a stage. With mayReload, the caller must ask Reloaded before it uses a result.
func (p *Pool) ForTurn(known calibration.Calibration, mayReload bool) *Pool {
	view := &Pool{stock: p.stock, route: p.route, turn: &turn{mayReload: mayReload}}
	view.Learn(known)
	return view
}

// Learn takes what the stage finds out. It says for how long its testbeds may go on working.
func (p *Pool) Learn(news calibration.Calibration) { p.turn.known.Add(news) }

// Reloaded reports whether the turn has had processes that had seen other data.
func (p *Pool) Reloaded() bool { return p.turn.reloaded.Load() }

// Restarted reports whether the turn has replaced all those processes by itself.
func (p *Pool) Restarted() bool { return !p.turn.remembers.Load() }

// EndReloads follows a finding, which a later reload in the same turn would put in doubt. It reports whether an earlier
// one has done so already. The turn must have ended its leases.
func (p *Pool) EndReloads() (isVoid bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.turn.mayReload = false
	return !p.Restarted()
}

// Misled says that new processes have shown something else. The route gets no further reload.
func (p *Pool) Misled() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.route.misled = true
	p.reloads.failed++
}

// reloads counts those of all routes.
type reloads struct{ tried, failed int }

// payOff is false once several have failed, and these are the most.
func (r reloads) payOff() bool {
	const several = 4
	return r.failed < several || 2*r.failed <= r.tried
}

// expectsReloads is false where the copy of the first data would cost more than it saves.
func (p *Pool) expectsReloads(t target.Target) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.route.recorded != nil || p.route.isView && target.CountEndpoints(t) > p.limits.Most && len(t.Data) == 0
}

// replicasFor is the number of servers of a new testbed. While routes pass their testbeds on, one with fewer servers than
// a check has would fit no other search.
func (p *Pool) replicasFor(n Needs) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n.Ordered && p.reloads.tried > 0 && p.reloads.payOff() {
		return max(n.Replicas, p.route.replicas)
	}
	return n.Replicas
}

// takesReloaded needs something by which to prove a reload.
func (p *Pool) takesReloaded(n Needs) bool {
	return p.turn.mayReload && !p.route.misled && (n.Replays || p.turn.known.Snapshot().Work != nil)
}

// findToReload returns the index of an idle testbed, or -1, and its next target. It leaves other routes their testbeds
// for as long as there is room for a new one.
func (p *Pool) findToReload(n Needs) (index int, as *target.Target) {
	index = -1
	if !p.takesReloaded(n) || !p.reloads.payOff() {
		return index, nil
	}
	isFull := len(p.idle)+p.lent > p.limits.Most-p.limits.Spare
	for i, b := range p.idle {
		if b.user.route != p.route && (!isFull || as != nil) {
			continue
		}
		if t := p.targetFor(b, n); t != nil {
			index, as = i, t
		}
	}
	if as != nil {
		p.reloads.tried++
	}
	return index, as
}

// targetFor is nil unless a reload makes a testbed fit. Controls must not learn from a process that faults have damaged.
func (p *Pool) targetFor(b *bed, n Needs) *target.Target {
	emptied := bed{Testbed: b.Testbed, options: b.options}
	if b.reloader == nil || b.struck && n.Replays || !emptied.fits(n, p.limits) || !b.runs() {
		return nil
	}
	for _, t := range []*target.Target{&n.Target, p.route.checked} {
		if target.SameService(b.Target, *t) {
			return t
		}
	}
	return nil
}

// prepare reloads and proves an idle testbed as needed, and reports whether the probe can have it.
func (p *Pool) prepare(ctx context.Context, b *bed, as *target.Target, n Needs) bool {
	if as != nil {
		if err := p.reload(ctx, b, *as); err != nil { // the next testbed may have the right schema
			return false
		}
	}
	if !testbed.PassOn(ctx, b.Testbed, n.Target) {
		return false
	}
	if !b.unproved || n.Replays {
		b.unproved = false // a check sends its request to each server, and closes the testbed if one fails
		return true
	}
	b.unproved = !p.prove(ctx, b)
	return !b.unproved
}

func (p *Pool) reload(ctx context.Context, b *bed, as target.Target) error {
	last := b.user.turn.known.Snapshot()
	if err := operation.Vacate(ctx, b.Testbed, last.Waits, timingOf(last), b.left); err != nil {
		return err
	}
	if b.state != Struck {
		b.state = Working
	}
	b.plans, b.reloaded, b.unproved = nil, true, true
	return b.reloader.Reload(ctx, as, p.route.recorded)
}

func timingOf(known calibration.Calibration) *wait.Timing {
	if known.Check == nil {
		return nil
	}
	return new(known.Check.Controls.Timing())
}

// prove has each server execute one request, which must do what it did in the check.
func (p *Pool) prove(ctx context.Context, b *bed) (holds bool) {
	known := p.turn.known.Snapshot()
	ops := operation.NewRewindable(b.Testbed)
	known.Waits.Limits = new(ratelimit.Watch)
	ops.Expect(known.Waits)
	if timing := timingOf(known); timing != nil {
		ops.Adopt(*timing)
	}
	defer ops.Observe(ctx, time.Now()).Close()
	client := ops.Client(operation.Trial)
	attempts := 1
	if b.struck {
		attempts = tries
	}
	for _, url := range b.URLs() {
		err := sendFresh(ctx, client, url, attempts)
		holds = err == nil && measure.MatchesControls(ctx, ops, known.Work.Facts.Controls)
		if !holds {
			break
		}
	}
	if !holds && ctx.Err() == nil && ops.Limited() == nil {
		p.Misled()
	}
	return holds
}
