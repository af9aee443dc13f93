package loadgen

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Holder stops requests between two of their statements.
type Holder interface {
	// Next holds the next request. Until it stands still or has its answer, no other request may be sent; those that stand still already do not count.
	Next(o *history.Operation) Hold
	// Waiting is the number of sessions that wait for a lock in the database.
	Waiting(ctx context.Context) int
	// Stall pauses or kills the process of a replica, from 1. resume lets it go on, or starts it again.
	Stall(ctx context.Context, replica int, how history.Stall) (resume func(context.Context) error, err error)
}

// Hold is one request that is to be held.
type Hold interface {
	// Held is closed when the request stands still.
	Held() <-chan struct{}
	// Between are the statements before and after the place where the request stands still.
	Between() (after, before string)
	// HasLocks says whether the request stands still inside a transaction, where it may have locks that requests of other keys need.
	HasLocks() bool
	// Release lets the request go on. answered says that it had its answer by then, so that all its statements were seen.
	Release(answered bool)
}

const (
	// standsWithin is how long a quick request may take to its place. It may never get there: it may wait for another one that is held.
	standsWithin = 500 * time.Millisecond
	// lookEvery is the time between two looks at who waits for whom.
	lookEvery = 10 * time.Millisecond
	// blockedLooks is how many looks in a row must show that a request waits for a held one. Requests also wait for each other, for a moment.
	blockedLooks = 3
)

// held is one request that is held, with its operation.
type held struct {
	Hold
	op    *history.Operation
	ended chan struct{} // closed when the operation has ended
	from  int64         // when it stood still; 0 if it never did
}

// hasEnded says whether the operation has ended.
func (h *held) hasEnded() bool {
	select {
	case <-h.ended:
		return true
	default:
		return false
	}
}

// runHeld runs a group whose first members are held. They are sent one after another. When all stand still, the others are sent at one instant. The
// hold ends when these have ended, or wait for the held ones, or when its time is over.
func (c *client) runHeld(ctx, more context.Context, members []history.Operation) {
	d := c.d
	var list []*held
	blocked := 0 // requests that wait for a lock of one that is held
	for i := range members {
		if members[i].Hold == nil {
			break
		}
		h := &held{Hold: d.Holder.Next(&members[i]), op: &members[i], ended: make(chan struct{})}
		list = append(list, h)
		s := c.sender(i)
		go func() {
			defer close(h.ended)
			s.run(ctx, more, attemptPlan{op: h.op, n: 1, intended: d.now()})
		}()
		blocked = d.awaitHeld(ctx, h, blocked)
	}

	// A stalled transaction would keep the retries of all other keys from taking over, if they need the same row, such as the balance of one user.
	hold := list[0].op.Hold
	for _, h := range list {
		if len(list) > 1 && hold.Stall != history.StallKill && h.from != 0 && h.HasLocks() {
			h.Release(false)
			h.from = 0
		}
	}
	resume := func(context.Context) error { return nil }
	standsStill := slices.ContainsFunc(list, func(h *held) bool { return h.from != 0 })
	if hold.Stall == history.StallKill || hold.Stall != "" && standsStill { // otherwise a pause would meet no request
		goOn, err := d.Holder.Stall(ctx, c.sender(0).replicaOf(list[0].op, 1)+1, hold.Stall)
		if err != nil {
			d.doubt("%s the process of a held request: %v", hold.Stall, err)
		} else {
			resume = goOn
		}
	}
	others := members[len(list):]
	var open atomic.Int64
	open.Store(int64(len(others)))
	var done sync.WaitGroup
	done.Go(func() { c.together(ctx, more, others, len(list), func() { open.Add(-1) }) })
	waiting := d.await(ctx, &open, time.Duration(hold.ForNS))

	// A request that has its answer by now was not held: another statement was taken for its own.
	until := d.now()
	for _, h := range list {
		if h.from == 0 || h.hasEnded() && hold.Stall != history.StallKill {
			continue
		}
		after, before := h.Between()
		d.Writer.Held(history.Held{Op: h.op.ID, FromNS: h.from, UntilNS: until, After: after, Before: before, Waiting: waiting, Stall: hold.Stall})
	}
	for _, h := range list {
		if h.from != 0 {
			h.Release(false)
		}
	}
	if err := resume(ctx); err != nil {
		d.doubt("let the process of a held request go on: %v", err)
	}
	for _, h := range list {
		<-h.ended
	}
	done.Wait()
}

// awaitHeld returns when a request stands still, or will not: it has ended, or waits for another one. blocked is the number of requests that wait.
func (d *driver) awaitHeld(ctx context.Context, h *held, blocked int) int {
	within := time.NewTimer(standsWithin + 4*d.Request)
	defer within.Stop()
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for seen := 0; ; {
		select {
		case <-h.Held():
			h.from = d.now()
			return blocked
		case <-h.ended:
			h.Release(true)
			return blocked
		case <-tick.C:
			if d.Holder.Waiting(ctx) > blocked {
				seen++
			} else {
				seen = 0
			}
			if seen < blockedLooks {
				continue
			}
			blocked++
		case <-within.C:
		}
		h.Release(false)
		return blocked
	}
}

// await returns when no operation is open any more, or all that are open wait for a lock in the database, or the time is over. It returns how many
// sessions waited then.
func (d *driver) await(ctx context.Context, open *atomic.Int64, within time.Duration) (waiting int) {
	looking := ctx // a query that is cut off counts nobody, and breaks its connection
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for blocked := 0; open.Load() > 0 && blocked < blockedLooks && ctx.Err() == nil; { // a short wait of the others for each other does not count
		select {
		case <-tick.C:
		case <-ctx.Done():
			return waiting
		}
		waiting = d.Holder.Waiting(looking)
		if int64(waiting) >= open.Load() {
			blocked++
		} else {
			blocked = 0
		}
	}
	return waiting
}

// isHeld says whether a job has members that are to be held. They stand first.
func (d *driver) isHeld(j *job) bool { return d.Holder != nil && j.op.Hold != nil }

// members are all operations of a job.
func (j *job) members() []history.Operation { return slices.Concat([]history.Operation{j.op}, j.rest) }
