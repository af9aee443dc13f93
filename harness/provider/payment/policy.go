package payment

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
)

// Policy decides how each call is treated, by a Behaviour that may change at any time. Its zero value treats all calls well.
type Policy struct {
	mu        sync.Mutex
	behaviour Behaviour
	count     int        // calls since the last change of behaviour
	draw      *rand.Rand // decides which calls FailRate lets fail
}

// SetBehaviour changes the behaviour from the next call on.
func (c *Policy) SetBehaviour(behaviour Behaviour) error {
	if err := behaviour.validate(); err != nil {
		return fmt.Errorf("behaviour of the payment provider: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.behaviour, c.count, c.draw = behaviour, 0, rand.New(rand.NewPCG(behaviour.Seed, 0))
	return nil
}

// Behaviour is what SetBehaviour has set last.
func (c *Policy) Behaviour() Behaviour {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.behaviour
}

// Next returns the behaviour for one more call, and whether that call fails. It draws for every call, so that the n-th call has the same result in every
// run with the same seed.
func (c *Policy) Next() (behaviour Behaviour, fails bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
	if c.draw != nil {
		fails = c.draw.Float64() < c.behaviour.FailRate
	}
	if c.behaviour.FailEvery > 0 && c.count%c.behaviour.FailEvery == 0 {
		fails = true
	}
	return c.behaviour, fails
}

// Fail answers a call that fails on purpose.
func (b Behaviour) Fail(w http.ResponseWriter, why string) {
	if b.Reply == (Reply{}) {
		refuse(w, http.StatusInternalServerError, errors.New(why))
		return
	}
	w.Header().Set("Content-Type", b.Reply.ContentType)
	w.WriteHeader(b.Reply.Status)
	_, _ = io.WriteString(w, b.Reply.Body) // fails only when the client is gone
}
