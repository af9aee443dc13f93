package claimtest

import (
	"sync"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// scopeRules are about the same key in different scopes.
var scopeRules = []rule{
	{"one key of two users and two endpoints is four keys", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		var calls []call
		var requests []inFlight // all at once, so none waits for another
		for _, user := range t.users {
			for _, endpoint := range []string{closed, closedToo} {
				c.user, c.endpoint = user, endpoint
				calls = append(calls, c)
				requests = append(requests, a.begin(c))
			}
		}
		originals := make([]answer, len(calls))
		var all sync.WaitGroup
		for i, f := range requests {
			all.Go(func() { originals[i] = t.finish(f) })
		}
		all.Wait()
		for i, c := range calls {
			t.want("a fresh execution", originals[i], answer.isFresh)
			t.wantReplayOf(originals[i], b.do(c))
		}
		t.wantExecutions(c.key, len(calls))
		t.wantRecords(c.key, len(calls), idempotency.Completed)
	}},

	// This is a documented limit (contract section 2).
	{"a service's key is claimed, and never conflicts", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		original := a.do(c)
		c.service = true
		first := a.begin(c)
		second := b.begin(c)
		for _, f := range []inFlight{second, first} {
			t.want("a fresh execution", t.finish(f), answer.isFresh)
		}
		t.wantExecutions(c.key, 3)
		t.wantRecords(c.key, 3, idempotency.Completed)
		c.service = false
		t.wantReplayOf(original, b.do(c))
		a.wantAllFree(c.key)
	}},

	{"a deleted user gets no claim", func(t *fixture) {
		p, c := t.replica(options{}), newCall()
		t.exec(`DELETE FROM users WHERE id = $1`, t.users[1])
		c.user = t.users[1]
		t.want("a refusal", p.do(c), answer.isError)
		t.wantExecutions(c.key, 0)
		if n := t.count(recordsSQL, c.key); n != 0 {
			t.Fatalf("%d records of a deleted user", n)
		}
		p.wantAllFree(c.key)
	}},
}
