package trace

import (
	"slices"
	"sync"
	"time"
)

// Recorder keeps the steps that pass the proxies. It is safe for concurrent use.
type Recorder struct {
	connections func() int64

	mu      sync.Mutex
	running map[any]Step // by the proxy's own value for the step
	ended   []Step
	hold    *Hold // that has not begun yet
}

// mostSteps bounds the memory for a service that polls without a pause.
const mostSteps = 1 << 20

func (r *Recorder) begin(key any, s Step) {
	s.Start = time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running[key] = s
}

// end completes a step. It returns before the service can see the answer, unless the step is the one to be held.
func (r *Recorder) end(key any, complete func(*Step)) {
	now := time.Now()
	r.mu.Lock()
	s := r.running[key]
	delete(r.running, key)
	s.End = now
	complete(&s)
	if len(r.ended) < mostSteps {
		r.ended = append(r.ended, s)
	}
	h := r.hold
	if h == nil || h.seen.next(s.normalize()) != h.after {
		r.mu.Unlock()
		return
	}
	r.hold = nil
	r.mu.Unlock()
	close(h.Begun)
	<-h.released
}

// Take returns the steps that have ended since the last call, in the order of their start.
func (r *Recorder) Take() []Step {
	r.mu.Lock()
	steps := r.ended
	r.ended = nil
	r.mu.Unlock()
	for i := range steps {
		steps[i] = steps[i].normalize()
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return a.Start.Compare(b.Start) })
	return steps
}

// WaitsInSQL reports whether an SQL database has a statement without an answer.
func (r *Recorder) WaitsInSQL() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.running {
		if s.isSQL() {
			return true
		}
	}
	return false
}

// Connections is the number of connections to stores so far.
func (r *Recorder) Connections() int64 { return r.connections() }

// Hold keeps the answer to one step from the service.
type Hold struct {
	Begun chan struct{} // closed when the store has answered the step

	after    ID
	seen     identifier
	released chan struct{}
}

// HoldAfter holds the next request after a step. The caller must call release.
func (r *Recorder) HoldAfter(id ID) (h *Hold, release func()) {
	h = &Hold{Begun: make(chan struct{}), after: id, seen: identifier{}, released: make(chan struct{})}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hold = h
	return h, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.hold = nil
		close(h.released)
	}
}
