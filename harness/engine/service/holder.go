package service

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// listensFor is how long the holder listens to what the servers send in the background, before the first request is held.
const listensFor = 150 * time.Millisecond

// Holder holds requests at their steps in every store, through the proxies of a testbed. It implements loadgen.Holder.
type Holder struct {
	bed    *testbed.Testbed
	steps  explore.OwnSteps
	begun  time.Time
	letGo  func() error   // gives the paths back
	zero   time.Time      // of the run
	rec    fault.Recorder // gets the stalls of processes, which are faults of the run
	Faults int            // recorded so far, those of the scenario included

	mu     sync.Mutex
	length map[string]int   // number of steps of a request, by endpoint: that of the last one that was seen whole
	free   map[string][]int // its steps before which no transaction was open, without the first
	next   *hold            // the request whose steps are counted
	killed bool             // the process of the held requests is dead: the stores must not get their steps
	sent   bool             // there was a request
	open   transactions
}

// NewHolder takes control of the proxies. The servers must handle no request until the first one is held.
func NewHolder(ctx context.Context, bed *testbed.Testbed, zero time.Time, rec fault.Recorder) (h *Holder, err error) {
	h = &Holder{bed: bed, begun: time.Now(), zero: zero, rec: rec, length: map[string]int{}, free: map[string][]int{}}
	h.steps.Listen(true)
	h.letGo, err = bed.Attached().Control(func(r *store.Route) step.Controller {
		d := r.To.Driver
		// A process often has one connection to a store without SQL for all requests: to hold one would hold all.
		if r.Process <= 0 || d.Service || !d.SQL && len(bed.Replicas) == 1 {
			return nil
		}
		return holding{h, r, d.SQL}
	})
	if err != nil {
		return nil, errors.Join(err, h.Close(ctx))
	}
	return h, nil
}

// Close lets everything pass again.
func (h *Holder) Close(context.Context) error { return h.letGo() }

// hold is one request that is held. The mutex of the holder guards its fields.
type hold struct {
	*Holder
	endpoint string
	at       history.Hold
	found    []int      // steps before which no transaction was open
	count    int        // its steps so far
	step     *step.Step // the last one that was counted
	text     string     // of that step
	after    string
	before   string
	inTx     bool // the last statement in a SQL database was one of a transaction
	locks    bool // it stands still inside a transaction
	still    chan struct{}
	release  chan struct{}
}

// Next implements loadgen.Holder.
func (h *Holder) Next(o *history.Operation) loadgen.Hold {
	if wait := listensFor - time.Since(h.begun); wait > 0 {
		time.Sleep(wait) // only before the first request
	}
	h.steps.Listen(false)
	next := &hold{Holder: h, endpoint: o.Route, at: *o.Hold, still: make(chan struct{}), release: make(chan struct{})}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.next, h.sent = next, true
	return next
}

// place is the number of the step that the request is held before, from 1; one more than the number of steps is after the last one. 0: the length of a
// request is not known yet.
func (r *hold) place() int {
	places, free := r.length[r.endpoint]+1, r.free[r.endpoint]
	switch at := r.at.At; {
	case places == 1:
		return 0
	case r.at.Free && len(free) > 0 && at > 1:
		return free[(at-2)%len(free)]
	case at == 0:
		return (places-1)/2 + 1
	case at > 0:
		return (at-1)%places + 1
	default:
		return places - (-at-1)%places
	}
}

// holding is the holder as the controller of one path.
type holding struct {
	*Holder
	route *store.Route
	sql   bool
}

// Decide implements step.Controller. It counts a step of a request, and holds it if it is the one.
func (h holding) Decide(ctx context.Context, s *step.Step) wire.Action {
	own, begins := h.steps.IncludesStep(ctx, s), false
	h.mu.Lock()
	if h.sql {
		own, begins = h.open.note(h.route, s, own, !h.sent)
	}
	r := h.next
	if r == nil || !own {
		h.mu.Unlock()
		return wire.Action{}
	}
	r.count++
	if r.step, r.text = s, schedule.OneLine(s.Text); h.sql {
		r.inTx = s.Began && !begins
	}
	if !r.inTx && r.count > 1 {
		r.found = append(r.found, r.count)
	}
	if r.count != r.place() {
		h.mu.Unlock()
		return wire.Action{SplitSync: s.Splits}
	}
	r.before, r.locks = r.text, r.inTx
	h.next = nil
	close(r.still)
	h.mu.Unlock()
	select {
	case <-r.release:
	case <-ctx.Done():
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.killed {
		return wire.Action{Verb: wire.CutBefore}
	}
	return wire.Action{}
}

// Ended implements step.Controller. It holds a request after its last step, if that is its place.
func (h holding) Ended(s *step.Step, o step.Outcome) {
	h.mu.Lock()
	r := h.next
	if r == nil || r.step != s {
		h.mu.Unlock()
		return
	}
	if r.after = r.text; h.sql {
		r.inTx = o.After == durable.Open
	}
	if r.place() != r.length[r.endpoint]+1 || r.count != r.length[r.endpoint] {
		h.mu.Unlock()
		return
	}
	h.next = nil
	close(r.still)
	h.mu.Unlock()
	<-r.release
}

// Held implements loadgen.Hold.
func (r *hold) Held() <-chan struct{} { return r.still }

// Between implements loadgen.Hold.
func (r *hold) Between() (after, before string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.after, r.before
}

// HasLocks implements loadgen.Hold.
func (r *hold) HasLocks() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.locks
}

// Release implements loadgen.Hold.
func (r *hold) Release(answered bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.next == r {
		r.next = nil
		if answered {
			r.length[r.endpoint], r.free[r.endpoint] = r.count, r.found
			r.open.polls = r.open.polls && r.count > 0 // otherwise requests begin as the job does
		}
	}
	close(r.release)
}

// Waiting implements loadgen.Holder.
func (h *Holder) Waiting(ctx context.Context) int { return WaitingForLocks(ctx, h.bed) }

// WaitingForLocks counts the sessions that do so. Without an answer of the database, nobody is known to wait.
func WaitingForLocks(ctx context.Context, bed *testbed.Testbed) (n int) {
	for _, locks := range store.Having[step.LockWatcher](bed.Attached()) {
		waiting, _ := locks.Waiting(ctx)
		n += waiting
	}
	return n
}

// Stall implements loadgen.Holder. It is a fault of the run.
func (h *Holder) Stall(ctx context.Context, replica int, how history.Stall) (resume func(context.Context) error, err error) {
	h.Faults++
	stall, err := fault.New(h.Faults, fault.Spec{Kind: "replica-" + string(how), Replica: replica}, fault.System{Replicas: h.bed.Replicas})
	if err != nil {
		return nil, err
	}
	h.noteKill(how == history.StallKill)
	if err := stall.Begin(ctx, h.zero, h.rec); err != nil {
		h.noteKill(false)
		return nil, err
	}
	return func(ctx context.Context) error {
		defer h.noteKill(false)
		return stall.End(ctx, h.zero, h.rec)
	}, nil
}

func (h *Holder) noteKill(killed bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.killed = killed
}
