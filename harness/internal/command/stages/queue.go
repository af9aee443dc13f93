package stages

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// rank is the order of the queue: what most likely shows harm comes first, at every route.
type rank int

const (
	confirming rank = iota // a suspected fault
	duplicates             // a retry and a race
	halfDone               // a failure between two effects
	pairs                  // two different requests
	crashes                // and all that is left
	nothing                // the route has no stage that can begin
)

func rankOf(s probe.Stage) rank {
	switch {
	case s.Demand == probe.Checks, s.Demand == probe.Searches, s.Name == probe.Flow:
		return duplicates
	case s.Name == probe.Compete:
		return pairs
	}
	return crashes
}

// queue decides which stage of which route runs next. It has no clock. Each route stands in it with its next stage.
type queue struct {
	pool  *pool.Pool
	seats int // how many stages may run at a time
	spare int // how many more, in the place of stages that rest

	mu      sync.Mutex
	closed  int       // of the seats, until a start is known to be cheap; see ticket.open
	tickets []*ticket // among stages of one rank, the earlier ticket comes first
}

// ticket is the place of one route in the queue.
type ticket struct {
	queue  *queue
	called chan struct{} // its next stage may have a seat now; with room for one
	claim  claim
}

// claim is what a route has and wants.
type claim struct {
	seats    int // that its stages take up
	resting  int // of those stages; see turn.rest
	next     rank
	testbeds pool.Limits
}

// beforeCheck is the claim of a route that has not begun.
var beforeCheck = claim{next: duplicates, testbeds: pool.Limits{Most: 1}}

// join adds a route. It must leave in the end.
func (q *queue) join() *ticket {
	q.mu.Lock()
	defer q.mu.Unlock()
	t := &ticket{queue: q, called: make(chan struct{}, 1), claim: beforeCheck}
	q.tickets = append(q.tickets, t)
	return t
}

// take replaces the claim of a route, and reports whether its next stage has got a seat.
func (t *ticket) take(c claim) bool {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	t.claim = c
	seated := q.head() == t
	if seated {
		t.claim.seats++
		t.claim.next = nothing
	}
	q.pool.Limit(q.testbeds())
	q.call()
	return seated
}

// awaitFirst returns when the route may begin, or the test is interrupted.
func (t *ticket) awaitFirst(ctx context.Context) {
	for ctx.Err() == nil && !t.take(beforeCheck) {
		select {
		case <-t.called:
		case <-ctx.Done():
		}
	}
}

func (t *ticket) leave() {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	q.tickets = slices.DeleteFunc(q.tickets, func(other *ticket) bool { return other == t })
	for _, other := range q.tickets { // their share has grown
		signal(other.called)
	}
}

// share is how many seats each route can have without keeping another one waiting, and at least one.
func (t *ticket) share() int {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	return max(1, (q.seats-q.closed)/len(q.tickets))
}

// open opens the seats whose testbeds save more time than their starts take, if each route has some work. With work of
// 120 s in all, a fourth seat saves 120/3 - 120/4 = 10 s.
func (t *ticket) open(work, start time.Duration) {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	work *= time.Duration(len(q.tickets))
	for q.closed > 0 {
		n := time.Duration(q.seats - q.closed)
		if work/n-work/(n+1) < start {
			return
		}
		q.closed--
	}
}

// capacity is how many stages may run now.
func (q *queue) capacity() int {
	resting := 0
	for _, t := range q.tickets {
		resting += t.claim.resting
	}
	return q.seats - q.closed + min(resting, q.spare)
}

// head is the route that gets the next seat; nil if none is free or wanted.
func (q *queue) head() (head *ticket) {
	taken, best := 0, nothing
	for _, t := range q.tickets {
		taken += t.claim.seats
		if t.claim.next < best {
			head, best = t, t.claim.next
		}
	}
	if taken >= q.capacity() {
		return nil
	}
	return head
}

func (q *queue) call() {
	if head := q.head(); head != nil {
		signal(head.called)
	}
}

func (q *queue) testbeds() (all pool.Limits) {
	most := q.capacity() + q.closed
	for _, t := range q.tickets {
		all.Most = min(all.Most+t.claim.testbeds.Most, most)
		all.InTurn = all.InTurn || t.claim.testbeds.InTurn
		all.Reserved = all.Reserved || t.claim.testbeds.Reserved
	}
	all.Spare = max(0, all.Most-q.capacity())
	return all
}

// signal wakes the reader of a channel with room for one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // it is about to look
	}
}
