package record

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/bystander"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// A recording counts all that changes while a request is open, also what an earlier job or another test writes. This
// file records some requests once more, and holds each back until the stores are at rest.

const mostLooks = 3 // at requests of the same shape

// LookAgain runs the command again, and returns what the requests that are like some kept ones have changed.
func LookAgain(ctx context.Context, bed *testbed.Testbed, from Source, names Names, at []*Kept, log io.Writer) (map[*Kept][]replay.Look, error) {
	ops := bystander.New(bed)
	defer ops.Close(ctx)
	_ = ops.Begin(ctx) // so that a look begins at once; that one tries again
	l := newLooker(names, at, ops)
	_, err := from.send(ctx, bed, func(ctx context.Context, req Request) func(answer) {
		bed.Target.Redactor().Learn(req) // the logs may show the new tokens
		return l.begin(ctx, req)
	}, log)
	l.turns.close()
	return l.looks, err
}

// changeReader is a bystander.Bystander.
type changeReader interface {
	Begin(context.Context) error
	Rest(context.Context) (all, unrest []effect.Change)
	End(context.Context) []effect.Change
}

type looker struct {
	at []*Kept

	turns *turns // a turn guards the following three
	ops   changeReader
	calls map[string]int
	looks map[*Kept][]replay.Look

	mu     sync.Mutex // guards the following
	names  Names
	worked map[string]bool // routes with a success, whose work may still come
}

func newLooker(names Names, at []*Kept, ops changeReader) *looker {
	return &looker{
		at: at, ops: ops, turns: newTurns(), names: names,
		calls: map[string]int{}, looks: map[*Kept][]replay.Look{}, worked: map[string]bool{},
	}
}

// begin implements relay.begin.
func (l *looker) begin(ctx context.Context, req Request) (end func(answer)) {
	l.mu.Lock()
	route := l.routeOf(req)
	l.mu.Unlock()
	learn := func(a answer) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.names.learn(req, a)
		l.worked[route] = l.worked[route] || a.succeeded()
	}
	isWanted := slices.ContainsFunc(l.at, func(k *Kept) bool { return k.Route == route })
	if req.Method == http.MethodGet && !isWanted || !l.turns.await(ctx) {
		return learn
	}
	l.calls[route]++
	like := slices.DeleteFunc(slices.Clone(l.at), func(k *Kept) bool {
		return k.Route != route || k.ordinal != l.calls[route] && (k.form != req.shape() || len(l.looks[k]) >= mostLooks)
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

// routeOf names the route of a request. No statement is followed here, so any word may stand where a kept path had data.
func (l *looker) routeOf(req Request) string {
	name := l.names.of(req)
	at := slices.IndexFunc(l.at, func(k *Kept) bool { return k.literal != "" && matches(k.Route, "", req.Method, req.segments()) })
	if at < 0 || slices.ContainsFunc(l.at, func(k *Kept) bool { return k.Route == name }) {
		return name
	}
	return l.at[at].Route
}

// hold waits until the stores are at rest, if the request is like some kept ones. look then takes its answer.
func (l *looker) hold(ctx context.Context, like []*Kept) (look func(answer)) {
	if len(like) == 0 {
		return func(answer) {}
	}
	if l.ops.Begin(ctx) != nil { // without a look, the difference stays
		return func(answer) {}
	}
	var seen replay.Look
	others, unrest := l.ops.Rest(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.worked[like[0].Route] {
		seen.Others = netChanges(others)
	}
	return func(a answer) {
		seen.Changes, seen.Unrest = netChanges(l.ops.End(ctx)), netChanges(unrest)
		for _, k := range like {
			if a.status == k.Status {
				l.looks[k] = append(l.looks[k], seen)
			}
		}
	}
}
