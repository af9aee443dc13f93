package throttle

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Gauge follows the requests to one server process, for a caller that may have another way past a limit than to wait.
type Gauge interface {
	// Sending precedes an attempt, and its result follows it. sure says that no key in use explains its 429.
	Sending() (answered func(limited bool) (sure bool))
	// Patience bounds the waits for one request.
	Patience() time.Duration
	// GiveUp says that a request has waited in vain.
	GiveUp()
}

// NoGauge waits with all the patience.
type NoGauge struct{}

// Sending implements Gauge.
func (NoGauge) Sending() func(bool) bool { return func(bool) bool { return false } }

// Patience implements Gauge.
func (NoGauge) Patience() time.Duration { return Patience }

// GiveUp implements Gauge.
func (NoGauge) GiveUp() {}

// At is Do at a gauge.
func At(ctx context.Context, g Gauge, send Send) error {
	return waitAt(ctx, g, func() (limited bool, retryAfter string) {
		answered := g.Sending()
		limited, retryAfter = send()
		answered(limited)
		return limited, retryAfter
	})
}

func waitAt(ctx context.Context, g Gauge, send Send) error {
	err := within(ctx, g.Patience(), send)
	if errors.As(err, new(Error)) {
		g.GiveUp()
	}
	return err
}

// Counts has the number of requests that each process has let in. The zero value is ready, and safe for concurrent use.
type Counts struct {
	mu sync.Mutex
	of map[any]int
}

// Add counts a request.
func (c *Counts) Add(process any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.of == nil {
		c.of = map[any]int{}
	}
	c.of[process]++
}

// Of returns a count.
func (c *Counts) Of(process any) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.of[process]
}
