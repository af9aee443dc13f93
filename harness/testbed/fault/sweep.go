package fault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// sweep is the injector of the kinds that strike after each durable effect. It admits the requests of a phase one at a
// time, so that it knows whose effects it sees. Each request is struck after an effect that has not been tried yet.
// A request that succeeds unharmed shows that its route has none left.
type sweep struct {
	system  System
	spec    Spec
	replica *target.Replica // nil if the service runs already
	paths   []Path
	strike  func(*sweep, durableEffect)

	turns   chan *turn
	over    chan struct{} // closed when no more requests are admitted
	stop    context.CancelFunc
	release func() error

	err error // read after over is closed

	mu      sync.Mutex
	current *turn // nil between two requests
	struck  map[place]bool
	routes  map[string]*moment // has each route that has asked for a turn; see sweptOut
}

// place is the n-th effect of a name in a request to a route.
type place struct {
	route, name string
	n           int
}

// turn is one request of a sweep.
type turn struct {
	route  string
	ended  chan bool          // gets whether it succeeded unharmed
	held   chan durableEffect // gets the effect after which it waits for the kill
	killed chan struct{}      // closed after the kill

	// The mutex of the sweep guards these.
	seen      map[string]int
	isStruck  bool
	downUntil time.Time
}

const (
	// longestHold bounds the wait of held requests for their kill: the service may give them up.
	longestHold = 5 * time.Second
	// noticedWithin is the time for a client to ask for its turn, and for a process to exit after an error.
	noticedWithin = 100 * time.Millisecond
)

func sweepWith(strike func(*sweep, durableEffect)) func(Spec, System) (Injector, error) {
	return func(spec Spec, w System) (Injector, error) {
		s := &sweep{system: w, spec: spec, strike: strike, turns: make(chan *turn), over: make(chan struct{}), struck: map[place]bool{}, routes: map[string]*moment{}}
		replicas, err := findReplicas(spec, w)
		if err == nil {
			s.replica = replicas[0]
		} else if spec.On != Replica {
			_, err = findPaths(spec, w)
		}
		if err == nil {
			s.paths, err = w.watchable(context.Background())
		}
		return s, err
	}
}

// Inject implements Injector.
func (s *sweep) Inject(ctx context.Context) (err error) {
	watch := durableWatch{onEffect: func(e durableEffect) { s.strike(s, e) }, isDown: s.isDown}
	s.release, err = watch.control(s.paths, s.spec.Replica)
	ctx, s.stop = context.WithCancel(ctx)
	if err != nil {
		s.stop()
	}
	go func() {
		defer close(s.over)
		s.run(ctx)
	}()
	return err
}

// Heal implements Injector.
func (s *sweep) Heal(context.Context) error {
	s.stop()
	<-s.over
	return errors.Join(s.err, s.release())
}

// Hits implements Injector: effects after which a request was struck.
func (s *sweep) Hits() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return int64(len(s.struck))
}

// claim returns the current request if it is to be struck after an effect, and otherwise nil.
func (s *sweep) claim(e durableEffect) *turn {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.current
	if t == nil || t.isStruck {
		return nil
	}
	t.seen[e.name]++
	at := place{t.route, e.name, t.seen[e.name]}
	if s.struck[at] {
		return nil
	}
	s.struck[at], t.isStruck = true, true
	return t
}

// follow sets the current request.
func (s *sweep) follow(t *turn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current = t
}

// sweptOut is the moment from which a route needs no more requests.
func (s *sweep) sweptOut(route string) *moment {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.routes[route] == nil {
		s.routes[route] = newMoment()
	}
	return s.routes[route]
}

// end tells the sweep that a request has ended, and reports whether it was struck.
func (s *sweep) end(t *turn, succeeded bool) (struck bool) {
	s.mu.Lock()
	struck = t.isStruck
	unharmed := succeeded && !struck && s.current == t // it was followed to its end
	s.mu.Unlock()
	if unharmed {
		s.sweptOut(t.route).set()
	}
	t.ended <- unharmed
	return struck
}

func (s *sweep) run(ctx context.Context) {
	for most := -1; ctx.Err() == nil && s.err == nil; {
		s.awaitServer(ctx)
		b := batch{sweep: s, most: most, killed: make(chan struct{})}
		b.gather(ctx)
		release := func() { close(b.killed) }
		if most = b.most; b.held > 0 && ctx.Err() == nil {
			s.err = s.kill(context.WithoutCancel(ctx), release) // the phase may end meanwhile, and its keys need the server
		} else {
			release()
		}
	}
}

// batch is the requests between two starts of the process.
type batch struct {
	*sweep
	killed  chan struct{}
	held    int           // requests
	most    int           // that can be held before the next one waits for them; -1 if that is not known
	first   time.Time     // when the first one was held
	slowest time.Duration // of the held requests, to its effect
}

// gather admits requests until it is time for a kill, or the process may have ended by itself.
func (b *batch) gather(ctx context.Context) {
	for b.held == 0 || b.held != b.most && time.Since(b.first) < longestHold {
		t := &turn{ended: make(chan bool, 1), held: make(chan durableEffect, 1), killed: b.killed, seen: map[string]int{}}
		select {
		case b.turns <- t:
		case <-b.ifHolding(noticedWithin): // no key is left
			return
		case <-ctx.Done():
			return
		}
		if !b.await(ctx, t) {
			return
		}
	}
}

// await follows one request, and reports whether another one may follow at once.
func (b *batch) await(ctx context.Context, t *turn) (goOn bool) {
	began := time.Now()
	select {
	case e := <-t.held:
		if b.held++; b.held == 1 {
			b.first = time.Now()
		}
		b.slowest = max(b.slowest, time.Since(began))
		goOn = !e.shared
	case goOn = <-t.ended:
		if b.follow(nil); !goOn {
			_ = wait(ctx, time.Now(), noticedWithin)
		}
	case <-b.ifHolding(time.Second + 3*b.slowest): // it waits for a held one: for a lock, a thread or a connection
		b.most = b.held
	case <-ctx.Done():
	}
	b.follow(nil)
	return goOn
}

// ifHolding is a timer that runs only if requests wait for a kill.
func (b *batch) ifHolding(d time.Duration) <-chan time.Time {
	if b.held == 0 {
		return nil
	}
	return time.After(d)
}

// Admit waits until an operation of a phase may be sent. wanted is false if the fault of the phase needs no more of
// its route. The caller calls ended when the operation has ended, and learns whether that fault has struck it.
func (t *Timeline) Admit(ctx context.Context, phase, route string) (ended func(succeeded bool) (struck bool), wanted bool) {
	t.countOperation(phase)
	for _, f := range t.faults {
		s, sweeps := f.injector.(*sweep)
		if !sweeps || f.Spec.Phase != phase {
			continue
		}
		select {
		case turn := <-s.turns:
			turn.route = route
			s.follow(turn)
			return func(succeeded bool) bool { return s.end(turn, succeeded) }, true
		case <-s.sweptOut(route).done:
		case <-s.over:
		case <-ctx.Done():
		}
		return nil, false
	}
	return func(bool) bool { return false }, true
}

// Coverage says what the faults that strike after each effect have left out. It is called after Run. A doubt keeps the
// run from passing; notChecked is out of their reach.
func (t *Timeline) Coverage() (doubts, notChecked []string) {
	for _, f := range t.faults {
		s, sweeps := f.injector.(*sweep)
		if !sweeps {
			continue
		}
		left := slices.DeleteFunc(slices.Sorted(maps.Keys(s.routes)), func(route string) bool { return !s.routes[route].at.IsZero() })
		switch {
		case len(left) > 0 || len(s.routes) == 0:
			of := ""
			if len(s.routes) > 1 {
				of = " to " + strings.Join(left, ", ")
			}
			doubts = append(doubts, fmt.Sprintf("fault %d, %s, struck after %d durable effects, and a request may have more: "+
				"no later request of phase %s%s succeeded", f.ID, f.Spec.Kind, s.Hits(), f.Spec.Phase, of))
		case s.Hits() == 0:
			notChecked = append(notChecked, f.Spec.Kind+" struck nothing, because the proxies saw no write of a request")
		}
	}
	return doubts, notChecked
}
