package pool

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// A reload gives a running testbed the data of a route, in place of a start. Its processes remember other data, which
// can hide a fault or cause one. So each process must first do the usual work, and a finding needs a replay.

// turn is what the pool knows of one stage.
type turn struct{ known calibration.Collector }

// ForTurn returns the view for one stage.
func (p *Pool) ForTurn(known calibration.Calibration) *Pool {
	view := &Pool{stock: p.stock, route: p.route, turn: new(turn)}
	view.Learn(known)
	return view
}

// Learn takes what the stage finds out. It says for how long its testbeds may go on working.
func (p *Pool) Learn(news calibration.Calibration) { p.turn.known.Add(news) }

// Misled says that reloaded processes have not done the plain work. The route gets no further reload.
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
	return p.route.recorded != nil || p.route.isView && len(t.Data) == 0
}

// takesReloaded needs something by which to prove a reload.
func (p *Pool) takesReloaded(n Needs) bool {
	return !p.route.misled && (n.Replays || p.turn.known.Snapshot().Work != nil)
}

// findToReload returns the index of an idle testbed, or -1, and its next target.
func (p *Pool) findToReload(n Needs) (index int, as *target.Target) {
	if !p.takesReloaded(n) || !p.reloads.payOff() {
		return -1, nil
	}
	for i, b := range p.idle {
		if as = p.targetFor(b, n); as != nil {
			p.reloads.tried++
			return i, as
		}
	}
	return -1, nil
}

// targetFor is nil unless a reload makes a testbed fit. Controls must not learn from a process that faults have damaged.
func (p *Pool) targetFor(b *bed, n Needs) *target.Target {
	emptied := bed{Testbed: b.Testbed, options: b.options}
	if b.reloader == nil || b.struck && n.Replays || !emptied.fits(n) || !b.runs() {
		return nil
	}
	for _, t := range []*target.Target{&n.Target, p.route.checked} {
		if target.SameService(b.Target, *t) {
			return t
		}
	}
	if b.user.route == p.route { // its file has got lines since, which changed nothing for the processes
		return new(b.Target)
	}
	return nil
}

// prepare reloads and proves an idle testbed as needed, and reports whether the probe can have it.
func (p *Pool) prepare(ctx context.Context, b *bed, as *target.Target, n Needs) bool {
	if as != nil {
		if err := p.reload(ctx, b, *as); err != nil {
			p.tellFailure(ctx, as.Redactor().Error(err))
			return false
		}
	}
	if b.recallTwins(ctx) != nil || !testbed.PassOn(ctx, b.Testbed, n.Target) {
		return false
	}
	if !b.unproved || n.Replays {
		b.unproved = false // a check sends its request to each server, and closes the testbed if one fails
		return true
	}
	b.unproved = !p.prove(ctx, b)
	return !b.unproved
}

// tellFailure says once for each reason why a reload has failed.
func (p *Pool) tellFailure(ctx context.Context, err error) {
	why := strings.Join(strings.Fields(err.Error()), " ")
	p.mu.Lock()
	isNew := !slices.Contains(p.failures, why)
	p.failures = schedule.AddNew(p.failures, why)
	p.mu.Unlock()
	if isNew && p.tell != nil && ctx.Err() == nil {
		p.tell(fmt.Sprintf("The running service cannot take the data of the next stage, so it starts again: %.300s", why))
	}
}

func (p *Pool) reload(ctx context.Context, b *bed, as target.Target) error {
	last := b.user.turn.known.Snapshot()
	if err := operation.Vacate(ctx, b.Testbed, last.Waits, timingOf(last), b.left); err != nil {
		return err
	}
	if b.state == Changed && b.justStruck { // its connections may still be broken
		b.state = Struck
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

// prove has each server execute one request, which must do what it did in the check. Its retry must do no more.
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
		retry, err := sendFresh(ctx, client, url, attempts)
		holds = err == nil && measure.MatchesControls(ctx, ops, known.Work.Facts.Controls) && !measure.RepeatsAnew(ctx, ops, known.Work.Facts, retry)
		if !holds {
			break
		}
	}
	if !holds && ctx.Err() == nil && ops.Limited() == nil {
		p.Misled()
	}
	return holds
}
