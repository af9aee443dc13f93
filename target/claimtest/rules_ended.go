package claimtest

import (
	"errors"
	"net/http"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

const expireSQL = `
UPDATE idempotency_keys SET created_at = created_at - INTERVAL '1 day', expires_at = NOW() - INTERVAL '1 second' WHERE idem_key = $1`

func refuse() (idempotency.Response, error) {
	return idempotency.Response{}, &idempotency.Refusal{Status: 422, Code: "insufficient_cash"}
}

// endedRules are about keys whose request has ended.
var endedRules = []rule{
	{"a new key is executed once", func(t *fixture) {
		p, c := t.replica(options{}), newCall()
		t.want("a fresh execution", p.do(c), answer.isFresh)
		t.wantExecutions(c.key, 1)
		t.wantRecords(c.key, 1, idempotency.Completed)
		if code := t.count(`SELECT response_code FROM idempotency_keys WHERE idem_key = $1`, c.key); code != http.StatusCreated {
			t.Fatalf("the stored code is %d", code)
		}
		if n := t.count(`SELECT count(*) FROM idempotency_keys WHERE idem_key = $1 AND expires_at = created_at + INTERVAL '1 hour'`, c.key); n != 1 {
			t.Fatal("the record does not expire after the TTL of its route")
		}
	}},

	{"a replay equals the original by value, is marked and audited, and executes nothing", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		original := a.do(c)
		t.want("a fresh execution", original, answer.isFresh)
		for _, p := range []*replica{b, a, b} {
			t.wantReplayOf(original, p.do(c))
		}
		t.wantExecutions(c.key, 1)
		if n := t.count(replaysSQL, c.key); n != 3 {
			t.Fatalf("%d audit rows of 3 replays", n)
		}
	}},

	{"another body under a key that has ended is refused, and executes nothing", func(t *fixture) {
		p := t.replica(options{})
		completed, failed := newCall(), newCall()
		original := p.do(completed)
		failed.steps.end = refuse
		p.do(failed)
		for _, c := range []call{completed, failed} {
			c.body, c.steps = `{"quantity":2}`, steps{}
			t.want("a mismatch", p.do(c), answer.isMismatch)
		}
		t.wantReplayOf(original, p.do(completed))
		t.wantExecutions(completed.key, 1)
		t.wantExecutions(failed.key, 0)
		if n := t.count(replaysSQL, completed.key); n != 1 {
			t.Fatalf("%d audit rows of one replay and a mismatch", n)
		}
	}},

	{"a failed action leaves no effect, and its key is refused from then on", func(t *fixture) {
		a, b := t.replica(options{}), t.replica(options{})
		for name, end := range map[string]func() (idempotency.Response, error){
			"refused": refuse,
			"error":   func() (idempotency.Response, error) { return idempotency.Response{}, errors.New("no") },
			"panic":   func() (idempotency.Response, error) { panic("no") },
			"500":     func() (idempotency.Response, error) { return idempotency.JSON(500, "no") },
		} {
			c := newCall()
			c.steps.end = end
			t.want(name+": an error", a.do(c), answer.isError)
			c.steps.end = nil // a second execution would succeed
			for range 2 {
				t.want(name+": a refusal", b.do(c), answer.isFailed)
			}
			t.wantExecutions(c.key, 0)
			t.wantRecords(c.key, 1, idempotency.Failed)
			a.wantAllFree(c.key)
		}
	}},

	{"an expired record is claimed again, by one request", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		original := a.do(c)
		t.exec(expireSQL, c.key)
		fresh := 0
		for _, got := range storm(16, c, a, b) {
			switch {
			case got.isFresh():
				fresh++
			case got.isReplay() && got.text("execution") == original.text("execution"):
				t.Errorf("an expired record was replayed: %v", got)
			}
		}
		if fresh != 1 {
			t.Errorf("%d fresh answers after the record expired, want one", fresh)
		}
		t.wantExecutions(c.key, 2)
		t.wantRecords(c.key, 1, idempotency.Completed)
	}},

	{"an answer that may not be stored is not replayed: a retry executes again", func(t *fixture) {
		a, b, c := t.replica(options{}), t.replica(options{}), newCall()
		c.endpoint = notReplayed
		for i, p := range []*replica{a, b, a} {
			t.want("an execution", p.do(c), answer.isFresh)
			t.wantExecutions(c.key, i+1)
		}
		t.wantRecords(c.key, 1, idempotency.Completed)
		if n := t.count(`SELECT count(*) FROM idempotency_keys WHERE idem_key = $1 AND response_body IS NOT NULL`, c.key); n != 0 {
			t.Error("the answer was stored")
		}
		c.body = `{"quantity":2}`
		t.want("a mismatch", a.do(c), answer.isMismatch)
		a.wantAllFree(c.key)
	}},

	{"nothing is held after a request has ended", func(t *fixture) {
		p := t.replica(options{})
		completed, duplicated, refused := newCall(), newCall(), newCall()
		p.do(completed)
		p.do(completed)
		refused.steps.end = refuse
		p.do(refused)
		first := p.begin(duplicated)
		if !t.strategy.Waits {
			p.do(duplicated)
		}
		other := duplicated
		other.endpoint = closedToo
		p.do(other)
		t.finish(first)
		for _, c := range []call{completed, duplicated, refused} {
			p.wantAllFree(c.key)
		}
	}},
}
