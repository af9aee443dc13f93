package loadgen

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
)

// Limits bound what is sent to a server on another machine. Zero values limit nothing.
type Limits struct {
	Rate  float64 // requests a second, after a first burst
	Total int64   // requests in all
}

// Share are the caps of one of several load generators that send together.
func (c Limits) Share(of int) Limits {
	if c.Total > 0 {
		c.Total = max(1, c.Total/int64(of))
	}
	c.Rate /= float64(of)
	return c
}

// burst is how many requests may be sent at one instant under a rate: the size of a group of duplicates.
const burst = 16

// ErrCapped is the error of a request that was not sent because Limits.Total was reached.
var ErrCapped = errors.New("the cap on requests in all is reached")

// limiter makes requests wait or fail as Limits demand. It is safe for concurrent use.
type limiter struct {
	total int64 // 0 for no limit
	sent  atomic.Int64
	rate  *rate.Limiter // nil for no limit

	refused atomic.Bool               // the rate limit of the server has refused a request
	until   atomic.Pointer[time.Time] // nothing is sent before; nil if the server has asked for no wait
}

// slowDown holds all requests back for as long as the server has asked, unless that would outlast a test.
func (m *limiter) slowDown(asked time.Duration) {
	if m.refused.Store(true); asked > 0 && asked <= throttle.Patience {
		m.until.Store(new(time.Now().Add(asked)))
	}
}

func (m *limiter) limit(c Limits) {
	m.total = c.Total
	if c.Rate > 0 {
		m.rate = rate.NewLimiter(rate.Limit(c.Rate), burst)
	}
}

// wait returns when one more request may be sent.
func (m *limiter) wait(ctx context.Context) error {
	if m.total > 0 && m.sent.Add(1) > m.total {
		return ErrCapped
	}
	if until := m.until.Load(); until != nil && time.Until(*until) > 0 {
		select {
		case <-time.After(time.Until(*until)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if m.rate == nil || m.rate.Wait(ctx) == nil {
		return nil
	}
	<-ctx.Done() // Wait fails early if the deadline would pass first
	return ctx.Err()
}
