package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// durableEffect outlives the process: a commit of writes, a write to Redis, a message, or a call that may write.
// The process has not seen its answer yet.
type durableEffect struct {
	name   string // without values
	cut    func() // breaks the SQL connection; nil for other effects
	shared bool   // other requests may need the same connection
}

// durableWatch is told what passes the proxies of a process.
type durableWatch struct {
	onEffect func(durableEffect) // the answer waits until it returns
	isDown   func() bool         // SQL connections break at their next statement; nil is never
}

// control follows the ways of a replica, from 1, until release is called. 0 follows those of all.
func (d durableWatch) control(paths []Path, replica int) (release func() error, err error) {
	paths = slices.DeleteFunc(slices.Clone(paths), func(p Path) bool {
		return p.Route.Process < 0 || replica != 0 && p.Replica != replica // those of companions
	})
	return func() error { return control(paths, nobody) }, control(paths, d.of)
}

// control sets the controllers of paths.
func control(paths []Path, of func(Path) step.Controller) (err error) {
	for _, p := range paths {
		if failed := p.Route.SetController(of(p)); failed != nil {
			err = errors.Join(err, fmt.Errorf("control the %s path of replica %d: %w", p.Target, p.Replica, failed))
		}
	}
	return err
}

func nobody(Path) step.Controller { return nil }

// watchable returns the paths that have steps, also those of calls. Their stores are ready to tell what writes.
func (w System) watchable(ctx context.Context) ([]Path, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	paths, prepared := slices.Clone(w.Paths), map[store.Store]bool{}
	for _, p := range paths {
		to := p.Route.To
		if s, ok := to.Store.(store.Preparer); ok && !prepared[to.Store] && !w.Target.Running() {
			if err := s.Prepare(ctx); err != nil {
				return nil, err
			}
			prepared[to.Store] = true
		}
	}
	for _, c := range w.Calls {
		route := &store.Route{Path: callstore.Path{Proxy: c.Proxy}, To: &store.Named{Driver: callstore.Driver}, Process: c.Replica}
		paths = append(paths, Path{Target: PaymentProvider, Replica: c.Replica, Route: route})
	}
	return paths, nil
}

// CountEffects counts the durable effects of all servers until stop is called. Their paths must follow the protocol.
func CountEffects(ctx context.Context, w System) (count func() int, stop func() error, err error) {
	var seen atomic.Int64
	paths, unread := w.watchable(ctx)
	stop, err = durableWatch{onEffect: func(durableEffect) { seen.Add(1) }}.control(paths, 0)
	return func() int { return int(seen.Load()) }, stop, errors.Join(unread, err)
}

// pathWatch follows the transactions of one path.
type pathWatch struct {
	durableWatch
	route *store.Route

	mu     sync.Mutex
	writes durable.Writes[uint64]
}

func (d durableWatch) of(p Path) step.Controller { return &pathWatch{durableWatch: d, route: p.Route} }

// Decide implements step.Controller.
func (w *pathWatch) Decide(context.Context, *step.Step) wire.Action {
	if w.route.To.Driver.SQL && w.isDown != nil && w.isDown() {
		return wire.Action{Verb: wire.CutBefore}
	}
	return wire.Action{}
}

// Ended implements step.Controller.
func (w *pathWatch) Ended(s *step.Step, o step.Outcome) {
	write, after := "", o.After
	if o.Wrote {
		write = cmp.Or(s.Name, s.Form, statement.Form(s.SQL)) + "; "
	}
	if o.End != wire.Answered {
		after = durable.Undone
	}
	w.mu.Lock()
	writes := w.writes.Step(s.Conn, write, after)
	w.mu.Unlock()
	if len(writes) == 0 {
		return
	}
	d := w.route.To.Driver
	e := durableEffect{name: strings.Join(writes, ""), shared: !d.SQL && !d.Service}
	if d.SQL {
		e.cut = func() { w.route.Link().Cut(s.Conn) }
	}
	w.onEffect(e)
}
