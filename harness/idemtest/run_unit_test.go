package idemtest_test

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

// counting is a service without a database.
type counting struct {
	mu      sync.Mutex
	charges map[string]int
	always  bool // it charges for every request
}

func (c *counting) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if key := r.Header.Get("Idempotency-Key"); c.always || c.charges[key] == 0 {
		c.charges[key]++
	}
	w.WriteHeader(http.StatusCreated)
}

func (c *counting) count(_ context.Context, key string) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.charges[key], nil
}

func TestAFunctionMayCountExecutions(t *testing.T) {
	e := idemtest.Endpoint{Method: "PUT", Path: "/charges", Clients: 4, Keys: 100}
	right := &counting{charges: map[string]int{}}
	idemtest.Run(t, idemtest.Handler(right), e, idemtest.Count(right.count))
	wrong := &counting{charges: map[string]int{}, always: true}
	r := record(t, func(t testing.TB) { idemtest.Run(t, idemtest.Handler(wrong), e, idemtest.Count(wrong.count)) })
	r.mustSay(t, "race: FAILED", "storm: FAILED", "count=")
}

// What a handler does after its last client has left is counted too.
func TestEvidenceIsReadWhenNoRequestIsHandledAnyMore(t *testing.T) {
	wrong := &counting{charges: map[string]int{}, always: true}
	var handled, early atomic.Int64
	slow := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handled.Add(1)
		defer handled.Add(-1)
		<-time.After(30 * time.Millisecond) // it continues when its client has disconnected
		wrong.ServeHTTP(w, r.WithContext(context.WithoutCancel(r.Context())))
	})
	count := func(ctx context.Context, key string) (int, error) {
		early.Add(handled.Load())
		return wrong.count(ctx, key)
	}
	e := idemtest.Endpoint{Path: "/charges", Scenarios: []string{"storm"}, Keys: 60}
	r := record(t, func(t testing.TB) { idemtest.Run(t, idemtest.Handler(slow), e, idemtest.Count(count)) })
	r.mustSay(t, "storm: FAILED")
	if early.Load() > 0 {
		t.Error("executions were counted while requests were being handled")
	}
}

func TestAHandlerThatPanicsIsHeard(t *testing.T) {
	e := idemtest.Endpoint{Path: "/charges", Scenarios: []string{"race"}}
	panics := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("no till") })
	r := record(t, func(t testing.TB) { idemtest.Run(t, idemtest.Handler(panics), e, idemtest.Count((&counting{}).count)) })
	r.mustSay(t, "no till", "does not answer")
}
