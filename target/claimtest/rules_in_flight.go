package claimtest

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// rounds is how often a rule about a race is repeated.
const rounds = 10

// inFlightRules are about duplicates of a request that has not ended.
var inFlightRules = []rule{
	{"a duplicate in flight is refused or waits, as the strategy promises", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		first := a.begin(c)
		if t.strategy.Waits {
			duplicates := []inFlight{b.send(c), b.send(c)}
			b.awaitWaiting(len(duplicates))
			original := t.finish(first)
			t.want("a fresh execution", original, answer.isFresh)
			for _, f := range duplicates {
				t.wantReplayOf(original, t.await(f.answer))
			}
		} else {
			for range 3 {
				t.want("in flight", b.do(c), answer.isInFlight)
			}
			original := t.finish(first)
			t.want("a fresh execution", original, answer.isFresh)
			t.wantReplayOf(original, b.do(c))
		}
		t.wantExecutions(c.key, 1)
		t.wantRecords(c.key, 1, idempotency.Completed)
	}},

	{"a duplicate waits at most until its deadline", func(t *fixture) {
		a, c := t.replica(options{}), newCall()
		b := t.replica(options{deadline: waitDeadline})
		first := a.begin(c)
		t.want("in flight", b.do(c), answer.isInFlight)
		b.wantAllFree(uuid.NewString())
		t.wantReplayOf(t.finish(first), a.do(c))
		t.wantExecutions(c.key, 1)
	}},

	{"another body in flight is refused, or answered in flight where claims are hidden", func(t *fixture) {
		a, c := t.replica(options{}), newCall()
		b := t.replica(options{deadline: waitDeadline})
		other := c
		other.body = `{"quantity":2}`
		first := a.begin(c)
		if t.strategy.Hides {
			t.want("in flight", b.do(other), answer.isInFlight)
		} else {
			t.want("a mismatch", b.do(other), answer.isMismatch)
		}
		t.want("a fresh execution", t.finish(first), answer.isFresh)
		t.want("a mismatch", a.do(other), answer.isMismatch)
		t.wantExecutions(c.key, 1)
	}},

	{"a cancelled claim leaves nothing", func(t *fixture) {
		p, c := t.replica(options{}), newCall()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if claim, err := p.claimer.Claim(ctx, p.request(c)); err == nil || claim != nil {
			t.Fatalf("a cancelled claim returned %v, %v", claim, err)
		}
		p.wantAllFree(c.key)
		t.want("a fresh execution", p.do(c), answer.isFresh)
		t.wantExecutions(c.key, 1)
	}},

	{"a cancelled wait ends, and returns its connection", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		first := a.begin(c)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ended := make(chan *idempotency.Claim, 1)
		go func() {
			claim, _ := b.claimer.Claim(ctx, b.request(c)) // the error depends on the strategy
			ended <- claim
		}()
		if t.strategy.Waits {
			b.awaitWaiting(1)
		}
		cancel()
		select {
		case claim := <-ended:
			if claim != nil {
				t.Fatal("there are two claims of one key")
			}
		case <-time.After(hangTime):
			t.Fatal("the claim still waits although its request was cancelled")
		}
		b.wantAllFree(uuid.NewString()) // the first request may still hold a lock of its key
		t.wantReplayOf(t.finish(first), b.do(c))
		t.wantExecutions(c.key, 1)
	}},

	{"many duplicates at once are one execution", func(t *fixture) {
		a, b := t.replica(options{}), t.replica(options{})
		for range rounds {
			c := newCall()
			fresh, replays := 0, 0
			for _, got := range storm(32, c, a, b) {
				switch {
				case got.isFresh():
					fresh++
				case got.isReplay():
					replays++
				case !got.isInFlight():
					t.Errorf("a duplicate was answered %v", got)
				}
			}
			if fresh != 1 {
				t.Fatalf("%d fresh answers to 32 duplicates", fresh)
			}
			t.wantExecutions(c.key, 1)
			t.wantRecords(c.key, 1, idempotency.Completed)
			if n := t.count(replaysSQL, c.key); n != replays {
				t.Fatalf("%d audit rows of %d replays", n, replays)
			}
			t.want("a replay", b.do(c), answer.isReplay)
		}
	}},

	// The stricter levels may make the only execution fail (contract section 6.8).
	{"many duplicates are at most one execution at every isolation level", func(t *fixture) {
		for _, level := range []string{"read committed", "repeatable read", "serializable"} {
			a, b := t.replica(options{isolation: level}), t.replica(options{isolation: level})
			for range rounds / 3 {
				c := newCall()
				fresh := 0
				for _, got := range storm(16, c, a, b) {
					if got.isFresh() {
						fresh++
					}
				}
				failed := t.count(stateSQL, c.key, idempotency.Failed)
				if fresh+failed != 1 || (failed == 1 && level == "read committed") {
					t.Fatalf("%s: %d fresh answers, %d failed records", level, fresh, failed)
				}
				t.wantExecutions(c.key, fresh)
			}
		}
	}},
}
