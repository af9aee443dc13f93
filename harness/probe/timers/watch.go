package timers

import (
	"context"
	"slices"
	"strings"
	"sync"
)

// Watch lets time pass for all routes of a test together. It begins when each of them is checked, or has ended.
type Watch struct {
	wave func(context.Context, []*Route)
	news chan struct{} // with room for one

	mu     sync.Mutex
	places []*Place
}

// Place is that of one route in a watch.
type Place struct {
	watch    *Watch
	expected bool   // the watch waits for it
	route    *Route // nil unless it is offered
}

// NewWatch returns a watch with its places. The caller must Run it, and Leave each place.
func NewWatch(routes int) (*Watch, []*Place) {
	w := &Watch{wave: wave, news: make(chan struct{}, 1)}
	for range routes {
		w.places = append(w.places, &Place{watch: w, expected: true})
	}
	return w, w.places
}

// Offer replaces an earlier offer, since the target file of a route may change.
func (p *Place) Offer(r *Route) {
	p.watch.mu.Lock()
	defer p.watch.mu.Unlock()
	p.route, p.expected = r, false
	select {
	case p.watch.news <- struct{}{}:
	default: // it is about to look
	}
}

// Leave says that the route needs no wait. p may be nil.
func (p *Place) Leave() {
	if p != nil {
		p.Offer(nil)
	}
}

// Run lets time pass until the rows of each route were watched. It returns when ctx has ended, and its testbeds are closed.
func (w *Watch) Run(ctx context.Context) {
	for ctx.Err() == nil {
		routes := w.due()
		if len(routes) == 0 {
			select {
			case <-w.news:
			case <-ctx.Done():
			}
			continue
		}
		w.wave(ctx, routes)
		for _, r := range routes {
			if r.result.Facts != nil || r.result.Err != nil {
				close(r.done)
			}
		}
	}
}

// due lists the routes of the next wave. Those come first whose tables a timer has named.
func (w *Watch) due() (routes []*Route) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if slices.ContainsFunc(w.places, func(p *Place) bool { return p.expected }) {
		return nil
	}
	for _, p := range w.places {
		if p.route != nil && !p.route.isDone() {
			routes = append(routes, p.route)
		}
	}
	slices.SortStableFunc(routes, func(a, b *Route) int { return strings.Compare(b.result.Used, a.result.Used) })
	return routes
}

func (r *Route) isDone() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// Await returns the result of a route that was offered.
func (r *Route) Await(ctx context.Context) Result {
	select {
	case <-r.done:
		return r.result
	case <-ctx.Done():
		return Result{Err: ctx.Err()}
	}
}

// IsWatched reports whether Await has facts to return. r may be nil.
func (r *Route) IsWatched() bool { return r != nil && r.isDone() && r.result.Err == nil }
