//go:build live

package orderserver_test

import (
	"context"
	"sync"

	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// hold keeps the requests of a replica between their claim and their action, until the test releases them.
type hold struct {
	idempotency.Executor
	arrived  chan *idempotency.Request // the first one
	released chan struct{}
	release  func()
}

func newHold() *hold {
	h := &hold{arrived: make(chan *idempotency.Request, 1), released: make(chan struct{})}
	h.release = sync.OnceFunc(func() { close(h.released) })
	return h
}

// install is a change of a replica's configuration.
func (h *hold) install(c *orderserver.Config) {
	c.Parts = func(p idempotency.Parts) idempotency.Parts {
		h.Executor, p.Executor = p.Executor, h
		return p
	}
}

// Execute implements idempotency.Executor. If a test fails before the release, the request's deadline ends the wait.
func (h *hold) Execute(ctx context.Context, a *idempotency.Attempt) (idempotency.Response, error) {
	select {
	case h.arrived <- a.Request:
	default:
	}
	select {
	case <-h.released:
	case <-ctx.Done():
	}
	return h.Executor.Execute(ctx, a)
}

// begin sends a call in the background, and returns once its key is claimed and it is held.
func (r *fixture) begin(h *hold, url string, c call) <-chan reply {
	done := make(chan reply, 1)
	go func() { done <- must(r.try(context.Background(), url, c)) }()
	r.waitFor("claim", func() bool { return len(h.arrived) == 1 && r.count(inState, c.keys[0], "in_flight") == 1 })
	return done
}
