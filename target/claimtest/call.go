package claimtest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// call is one request. Zero values mean a request of the first user to the endpoint closed.
type call struct {
	key      string
	body     string
	user     int32
	service  bool
	endpoint string
	steps    steps
}

func newCall() call { return call{key: uuid.NewString()} }

// steps change what the action does after it has written its effect.
type steps struct {
	begun   chan struct{} // the action closes it before it waits for proceed
	proceed chan struct{}
	end     func() (idempotency.Response, error) // returns the answer
}

type stepsKey struct{}

const effectSQL = `INSERT INTO claimtest_effects (idem_key, user_id, endpoint, execution) VALUES ($1, $2, $3, $4)`

// testAction is the action of every route. It writes one row, and answers with values that are easily changed when an answer is stored.
func testAction(ctx context.Context, tx idempotency.Tx, req *idempotency.Request) (idempotency.Response, error) {
	if _, err := tx.Exec(ctx, effectSQL, req.Key, req.Identity.UserID, req.Route.Endpoint, req.ExecutionID); err != nil {
		return idempotency.Response{}, err
	}
	s, _ := ctx.Value(stepsKey{}).(steps)
	if s.begun != nil {
		close(s.begun)
		select {
		case <-s.proceed:
		case <-ctx.Done():
			return idempotency.Response{}, ctx.Err()
		}
	}
	if s.end != nil {
		return s.end()
	}
	resp, err := idempotency.JSON(http.StatusCreated, map[string]any{
		"execution": req.ExecutionID, "large": int64(9007199254740993), "text": "ünï \"quoted\" <&>", "nothing": nil,
		"nested": map[string]any{"list": []any{1, "1", true, map[string]any{}}, "cents": 0.1},
	})
	resp.Audit = &idempotency.AuditEntry{Action: "claimtest"}
	return resp, err
}

// do sends a call and returns its answer.
func (p *replica) do(c call) answer {
	req := httptest.NewRequest("POST", "/claimtest", strings.NewReader(cmp.Or(c.body, `{"quantity":1}`)))
	req.Header.Set(idempotency.KeyHeader, c.key)
	if !c.service {
		req.Header.Set(userHeader, fmt.Sprint(cmp.Or(c.user, p.users[0])))
	}
	ctx := context.WithoutCancel(p.Context()) // the test's context ends before its cleanup
	w := httptest.NewRecorder()
	p.routes[cmp.Or(c.endpoint, closed)].ServeHTTP(w, req.WithContext(context.WithValue(ctx, stepsKey{}, c.steps)))
	a := answer{status: w.Code, replayed: w.Header().Get(idempotency.ReplayedHeader) == "true", raw: w.Body.Bytes()}
	decoder := json.NewDecoder(bytes.NewReader(a.raw))
	decoder.UseNumber()
	_ = decoder.Decode(&a.body) // an answer that is not an object has no fields
	return a
}

// storm sends a call many times at once, distributed over the replicas.
func storm(n int, c call, to ...*replica) []answer {
	answers := make([]answer, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { answers[i] = to[i%len(to)].do(c) })
	}
	all.Wait()
	return answers
}

// inFlight is a call that has been sent. Its action stops after its effect, until proceed is called.
type inFlight struct {
	begun   <-chan struct{}
	proceed func()
	answer  chan answer
}

// send sends a call in the background.
func (p *replica) send(c call) inFlight {
	begun, proceed := make(chan struct{}), make(chan struct{})
	f := inFlight{begun: begun, proceed: sync.OnceFunc(func() { close(proceed) }), answer: make(chan answer, 1)}
	p.Cleanup(f.proceed) // if the test has failed before
	c.steps = steps{begun: begun, proceed: proceed}
	go func() { f.answer <- p.do(c) }()
	return f
}

// begin sends a call and returns when its action has begun.
func (p *replica) begin(c call) inFlight {
	p.Helper()
	f := p.send(c)
	select {
	case <-f.begun:
	case a := <-f.answer:
		p.Fatalf("answered %v, want an execution", a)
	case <-time.After(hangTime):
		p.Fatal("the action did not begin")
	}
	return f
}

// finish lets the action proceed and returns the answer.
func (t *fixture) finish(f inFlight) answer {
	t.Helper()
	f.proceed()
	return t.await(f.answer)
}

func (t *fixture) await(from <-chan answer) (a answer) {
	t.Helper()
	select {
	case a = <-from:
	case <-time.After(hangTime):
		t.Fatal("a request was not answered")
	}
	return a
}

// request returns the call as the parts of the middleware get it.
func (p *replica) request(c call) *idempotency.Request {
	route := endpoints[closed]
	route.Endpoint, route.TTL = closed, idempotency.MaxTTL
	return &idempotency.Request{
		Route: &route, Key: c.key, Hash: "hash of " + c.body, Scope: idempotency.Scope{UserID: &p.users[0], Endpoint: closed},
	}
}

// answer is the answer to a call.
type answer struct {
	status   int
	replayed bool // by the header
	raw      []byte
	body     map[string]any // with json.Number
}

func (a answer) String() string {
	return fmt.Sprintf("%d (replayed: %t) %s", a.status, a.replayed, a.raw)
}

func (a answer) text(name string) string { s, _ := a.body[name].(string); return s }

// isFresh reports whether the client's own request was executed.
func (a answer) isFresh() bool { return a.status == http.StatusCreated && !a.replayed }

func (a answer) isReplay() bool { return a.status == http.StatusCreated && a.replayed }

func (a answer) isInFlight() bool {
	return a.status == 409 && a.text("error") == "idempotency_in_flight"
}

func (a answer) isStale() bool { return a.status == 409 && a.text("reason") == "stale_in_flight" }

func (a answer) isFailed() bool {
	return a.status == 409 && a.text("error") == "idempotency_previous_failed" && !a.isStale()
}

func (a answer) isMismatch() bool {
	return a.status == 422 && a.text("error") == "idempotency_key_body_mismatch"
}

func (a answer) isServerError() bool { return a.status >= 500 }

func (a answer) isError() bool { return a.status >= 400 }

func (t *fixture) want(what string, a answer, is func(answer) bool) {
	t.Helper()
	if !is(a) {
		t.Fatalf("answered %v, want %s", a, what)
	}
}

// wantReplayOf checks that an answer is marked as a replay and otherwise has the code and the values of the original.
func (t *fixture) wantReplayOf(original, a answer) {
	t.Helper()
	t.want("a replay", a, answer.isReplay)
	body := maps.Clone(a.body)
	marked := body["idempotency_replayed"] == true
	delete(body, "idempotency_replayed")
	if !marked || !reflect.DeepEqual(body, original.body) {
		t.Fatalf("replayed %s (marked: %t)\noriginal %s", a.raw, marked, original.raw)
	}
}
