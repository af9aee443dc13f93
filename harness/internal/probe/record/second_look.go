package record

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/replay"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// A recording counts all that changes while a request is open, also what an earlier job or another test writes. This
// file records some requests once more, and holds each back until the stores are at rest.

const (
	restFor   = 500 * time.Millisecond
	mostRests = 3 // the tests have time limits
	mostLooks = 3 // at requests of the same shape
)

// LookAgain runs the command again, and returns what the requests that are like some kept ones have changed.
func LookAgain(ctx context.Context, bed *testbed.Testbed, names Names, at []*Kept, log io.Writer) (map[*Kept][]replay.Look, error) {
	l := newLooker(names, at, func(ctx context.Context) (func(time.Duration) []effect.Change, func(), error) {
		recorder, err := capture.Open(ctx, bed.Attached(), true)
		after := func(wait time.Duration) []effect.Change {
			time.Sleep(wait)
			return changesOf(ctx, recorder)
		}
		return after, func() { _ = recorder.Close(ctx) }, err
	})
	_, err := runCommand(ctx, bed, func(ctx context.Context, req Request) func(answer) {
		bed.Target.Redactor().Learn(req.Header) // the logs may show the new tokens
		return l.begin(ctx, req)
	}, log)
	l.turns.close()
	return l.looks, err
}

// follow begins to capture the stores. after waits, and returns what has changed since its last call.
type follow func(context.Context) (after func(time.Duration) []effect.Change, end func(), err error)

type looker struct {
	at     []*Kept
	follow follow

	turns *turns // a turn guards the following two
	calls map[string]int
	looks map[*Kept][]replay.Look

	mu    sync.Mutex // guards names
	names Names
}

func newLooker(names Names, at []*Kept, f follow) *looker {
	return &looker{at: at, follow: f, turns: newTurns(), calls: map[string]int{}, looks: map[*Kept][]replay.Look{}, names: names}
}

// begin implements relay.begin.
func (l *looker) begin(ctx context.Context, req Request) (end func(answer)) {
	l.mu.Lock()
	route := l.names.of(req)
	l.mu.Unlock()
	learn := func(a answer) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.names.learn(a.body)
	}
	isWanted := slices.ContainsFunc(l.at, func(k *Kept) bool { return k.Route == route })
	if req.Method == http.MethodGet && !isWanted || !l.turns.await(ctx) {
		return learn
	}
	l.calls[route]++
	like := slices.DeleteFunc(slices.Clone(l.at), func(k *Kept) bool {
		return k.Route != route || k.ordinal != l.calls[route] && (k.shape() != req.shape() || len(l.looks[k]) >= mostLooks)
	})
	look := l.hold(context.WithoutCancel(ctx), like)
	l.turns.noteSent()
	return func(a answer) {
		l.turns.noteAnswered()
		defer l.turns.end()
		learn(a)
		look(a)
	}
}

// hold waits until the stores are at rest, if the request is like some kept ones. look then takes its answer.
func (l *looker) hold(ctx context.Context, like []*Kept) (look func(answer)) {
	if len(like) == 0 {
		return func(answer) {}
	}
	after, end, err := l.follow(ctx)
	if err != nil { // without a look, the difference stays
		return func(answer) {}
	}
	unrest := after(restFor)
	for rests := 1; rests < mostRests && len(unrest) > 0; rests++ {
		unrest = after(restFor)
	}
	return func(a answer) {
		defer end()
		changes := after(service.Promptly)
		for _, k := range like {
			if a.status == k.Status {
				l.looks[k] = append(l.looks[k], replay.Look{Changes: changes, Unrest: unrest})
			}
		}
	}
}
