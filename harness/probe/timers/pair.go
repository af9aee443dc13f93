package timers

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/timer"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Timers that count from the start of their process are as far apart as these starts. A write waits for that long,
// within these bounds.
const (
	leastPatience = 3 * time.Second
	mostPatience  = 10 * time.Second
)

// pair is the two testbeds, with the data of their host.
type pair struct {
	host          *Route
	single, usual *pool.Session
	meeting       meeting

	tried   []*Route // after the host
	watched []watched
	sent    struct{ single, usual effect.Window }   // what the operations have changed
	early   struct{ single, usual []effect.Change } // of ticks during the operations
	facts   timer.Facts                             // that hold for all its routes
	err     error

	ticked       bool // see Result
	clockReaders []string
}

// watched is a route whose rows are still as its operation has left them.
type watched struct {
	*Route
	body string
	work []effect.Change
}

// fill opens the testbeds, and sends the operations of the host and of other routes. It returns those others that need
// another pair.
func (p *pair) fill(ctx context.Context, others []*Route) (left []*Route) {
	p.err = p.open(ctx)
	if p.err == nil && !p.host.KnowsTimers {
		p.err = measure.AvoidTick(ctx, 1+len(others))
	}
	if p.err == nil {
		p.err = service.WithLastWords(ctx, p.usual.Testbed, p.send(ctx, p.host))
	}
	wasOverwritten := p.host.hosted // so it has this pair to itself, and needs no third wave
	p.host.hosted = true
	if wasOverwritten {
		return others
	}
	for _, r := range others {
		harms := slices.ContainsFunc(p.watched, func(w watched) bool { return r.wouldOverwrite(w.work) })
		if p.err == nil && !harms && target.SameService(p.host.traffic.Target, r.traffic.Target) {
			p.tried = append(p.tried, r)
			_ = p.send(ctx, r) // it may need data of its own
		}
	}
	return slices.DeleteFunc(slices.Clone(others), func(r *Route) bool {
		return slices.ContainsFunc(p.watched, func(w watched) bool { return w.Route == r })
	})
}

func (p *pair) open(ctx context.Context) (err error) {
	p.single, err = open(ctx, p.host.pool, withOneProcess(p.host.traffic))
	if err == nil {
		p.usual, err = open(ctx, p.host.pool, p.host.traffic)
	}
	return err
}

// send gives both testbeds the operation of a route. The usual one also gets a duplicate, unless that may work again.
func (p *pair) send(ctx context.Context, r *Route) error {
	seed := rand.Uint64()
	var single sent
	var sending errgroup.Group
	sending.Go(func() (err error) {
		single, err = r.send(ctx, p.single, seed, false)
		return err
	})
	usual, err := r.send(ctx, p.usual, seed, len(r.model.Repeats()) == 0)
	errOfSingle := sending.Wait()
	if (err == nil) != (errOfSingle == nil) {
		p.facts.Effects.Missing = append(p.facts.Effects.Missing, "a request has worked on only one of the two copies of the service: "+cmp.Or(err, errOfSingle).Error())
	}
	err = cmp.Or(err, errOfSingle)
	usual.executed = err == nil && (r == p.host || r.isExecutedIn(usual.window) && r.isExecutedIn(single.window)) // the host has the data of its check
	p.admit(r, usual)
	p.sent.single, p.sent.usual = joined(p.sent.single, single.window), joined(p.sent.usual, usual.window)
	dropUsualWork(&single.window, r.facts.Controls)
	dropUsualWork(&usual.window, r.facts.Controls)
	p.early.single = append(p.early.single, single.window.Changes...)
	if usual.executed { // otherwise the duplicate may have done work that no control shows
		p.early.usual = append(p.early.usual, usual.window.Changes...)
	}
	return err
}

func joined(earlier, w effect.Window) effect.Window {
	w.Changes = slices.Concat(earlier.Changes, w.Changes)
	return w
}

func (p *pair) admit(r *Route, s sent) {
	changes := slices.Concat(s.setup, s.window.Changes)
	p.watched = slices.DeleteFunc(p.watched, func(w watched) bool { return overwrites(changes, w.work) })
	if s.executed {
		p.watched = append(p.watched, watched{r, s.body, r.workIn(s.window)})
	}
}

// finish lets the time pass, and closes the testbeds.
func (p *pair) finish(ctx context.Context) {
	if p.err == nil {
		p.err = p.wait(ctx)
	}
	p.err = errors.Join(p.err, p.single.End(ctx, pool.Spoilt), p.usual.End(ctx, pool.Spoilt))
	for _, r := range append(p.tried, p.host) {
		secrets := r.traffic.Target.Redactor()
		p.err = secrets.Error(errors.Join(p.err, secrets.Logs(withOneProcess(p.host.traffic).Dir), secrets.Logs(p.host.traffic.Dir)))
		p.facts = service.Redact(r.traffic.Target, p.facts)
	}
}

func (p *pair) wait(ctx context.Context) error {
	p.meeting.patience = min(max(p.host.traffic.Known.Serving.StartTook, leastPatience), mostPatience)
	if err := control(p.usual, &p.meeting); err != nil {
		return err
	}
	f := &p.facts
	f.Single = []effect.Window{p.single.Operations.EndWindow(ctx)}
	f.Usual = []effect.Window{p.usual.Operations.EndWindow(ctx)}
	f.Single[0].Changes = append(p.early.single, f.Single[0].Changes...)
	f.Usual[0].Changes = append(p.early.usual, f.Usual[0].Changes...)
	if err := p.watch(ctx); err != nil {
		return err
	}
	f.Single = append(f.Single, measure.AwaitLastTick(ctx, p.single.Operations))
	isOwn := func(text string) bool { return !p.usual.Attached().Jobs.Sends(text) }
	p.ticked, p.clockReaders = slices.ContainsFunc(p.meeting.steps(), isOwn), measure.ClockReaders(p.usual.Operations)
	f.Shared, f.Twinned = p.meeting.shared(), target.Twinned(p.host.traffic.Target)
	for _, s := range []*pool.Session{p.single, p.usual} {
		addSeen(&f.Effects, s.Observer.Facts())
		f.Effects.Missing = append(f.Effects.Missing, exited(s)...)
	}
	return ctx.Err()
}

func addSeen(to *effect.Facts, seen effect.Facts) {
	to.Missing = slices.Concat(to.Missing, seen.Missing)
	to.Declared.JobRecords = slices.Concat(to.Declared.JobRecords, seen.Declared.JobRecords)
	to.Declared.OnceCalls = slices.Concat(to.Declared.OnceCalls, seen.Declared.OnceCalls)
}

// giveResults lets those routes judge the work of the timers whose tables they have named. If there is none, all do.
func (p *pair) giveResults() {
	p.host.result.Err = p.err
	anyUsed := slices.ContainsFunc(p.watched, func(w watched) bool { return w.result.Used != "" })
	for _, w := range p.watched {
		f := p.facts
		f.Request, f.Effects = w.body, w.facts
		f.Effects.Missing = nil
		addSeen(&f.Effects, p.facts.Effects)
		if anyUsed && w.result.Used == "" {
			f.Single, f.Usual = nil, nil
		}
		w.result.Facts, w.result.Err = &f, p.err
		w.result.Ticked, w.result.ClockReaders = p.ticked, p.clockReaders
	}
}
