package measure

import (
	"cmp"
	"context"
	"errors"
	"math/bits"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// progress is how far a second request came while a first one was held.
type progress int

const (
	unknown  progress = iota // the first one could not be held, or the second one waited somewhere in the service
	executed                 // it ran like a first request
	diverted                 // it was answered without doing so
	blocked                  // it waited for a statement in an SQL database
)

// findClaim finds the first step after which a duplicate no longer runs like a first request. It holds requests after their steps, and sends a
// second request meanwhile. If that proves nothing, the recorded results decide. how tells the reader which it was.
func (t *tracing) findClaim(ctx context.Context, firsts, replays trace.Pattern) (claim trace.ID, how string, err error) {
	claim, how, err = t.claimByHolding(ctx, firsts)
	if how != "" || err != nil && !errors.Is(err, errCapped) {
		return claim, how, err
	}
	if id, found := firsts.RefusedIn(replays); found {
		return id, "the first write that the store answers differently for a replay", nil
	}
	if id, found := firsts.OnlyWrite(); found {
		return id, "the only statement that writes", nil
	}
	return trace.ID{}, "none is marked, because no single statement was seen to stop a duplicate", nil
}

func (t *tracing) claimByHolding(ctx context.Context, firsts trace.Pattern) (claim trace.ID, how string, err error) {
	steps := firsts.Regular()
	pairs, err := t.traced.raceKeys(ctx, 2*bits.Len(uint(len(steps))))
	if err != nil {
		return claim, "", err
	}
	low, high := 0, len(steps) // a duplicate executes after each step before low, and after none from high on
	for low < high {
		middle := (low + high) / 2
		got, err := t.race(ctx, firsts, steps[middle].ID, pairs[0])
		if err == nil && got != executed { // a stall of the machine looks like a wait
			got, err = t.race(ctx, firsts, steps[middle].ID, pairs[1])
		}
		pairs = pairs[2:]
		switch {
		case err != nil:
			return claim, "", err
		case got == executed:
			low = middle + 1
		default:
			high = middle
		}
	}
	if low == len(steps) {
		return claim, "", nil
	}
	claim = steps[low].ID
	other, err := t.race(ctx, firsts, claim, pairs[len(pairs)-1])
	switch {
	case other == executed:
		return claim, "the first statement after which a duplicate no longer executes, while other keys still do", err
	case other == blocked:
		return claim, "the first statement after which a duplicate no longer executes. Its lock also stops other keys of the same user", err
	}
	return trace.ID{}, "", err
}

// race holds a first request after a step, and sends a second one meanwhile: to another server process, if there is one.
func (t *tracing) race(ctx context.Context, firsts trace.Pattern, after trace.ID, pair [2]history.Operation) (progress, error) {
	in := t.traced
	patience := 2*in.latency + 250*time.Millisecond
	for _, lifetime := range []time.Duration{in.target.LocksExpire(), in.target.StaleAfter()} {
		if lifetime > 0 && 2*(patience+in.latency) > lifetime { // a longer hold allows a second execution
			return unknown, nil
		}
	}
	held, second := in.single(pair[0], 1), in.single(pair[1], 2)
	in.recorder.Take()
	hold, release := in.recorder.HoldAfter(after)
	first, got := held.start(ctx), unknown
	select {
	case <-first.done:
		release()
		return unknown, first.err
	case <-hold.Begun:
	}
	other := second.start(ctx)
	select {
	case <-other.done:
		if got = diverted; other.err == nil && other.samples[0].outcome == succeeded {
			if s := other.samples[0]; firsts.Matches(trace.During(t.take(), s.sent, s.done)) {
				got = executed
			}
		}
	case <-time.After(patience):
		if in.recorder.WaitsInSQL() {
			got = blocked
		}
	}
	release()
	<-first.done
	<-other.done
	return got, errors.Join(first.err, other.err)
}

// raceKeys makes the requests for all races at once. Those of the last pair have different keys.
func (in *instance) raceKeys(ctx context.Context, races int) (pairs [][2]history.Operation, err error) {
	spare := len(in.bed.Accounts.Users) + 1 // two of them have the same user
	if err := in.spend((races + spare) * (2 + len(in.target.Setup))); err != nil {
		return nil, err
	}
	ops, err := in.freshOperations(ctx, races+spare)
	if err != nil {
		return nil, err
	}
	for _, o := range ops[:races] {
		pairs = append(pairs, [2]history.Operation{o, o})
	}
	ops = slices.SortedStableFunc(slices.Values(ops[races:]), func(a, b history.Operation) int { return cmp.Compare(a.User, b.User) })
	for len(ops) > 2 && ops[0].User != ops[1].User {
		ops = ops[1:]
	}
	return append(pairs, [2]history.Operation(ops)), nil
}

// single is a batch of one request to a server process.
func (in *instance) single(o history.Operation, replica int) *batch {
	b := in.newBatch(1)
	o.Replica = replica
	b.add(slot{kind: bench.DuplicateRequest}, o)
	return b
}

// underWay is a batch that is being sent. Its result is set when done is closed.
type underWay struct {
	sent
	err  error
	done chan struct{}
}

func (b *batch) start(ctx context.Context) *underWay {
	u := &underWay{done: make(chan struct{})}
	go func() {
		defer close(u.done)
		u.sent, u.err = b.send(ctx)
	}()
	return u
}
