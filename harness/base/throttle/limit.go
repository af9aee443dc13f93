package throttle

import (
	"context"
	"errors"
	"sync"
)

// Limit is Do for duplicates. Some services answer 429 to a request whose key is in use, and that answer must be judged.
// So it waits only once a 429 has come under a key that nobody held. The zero value is ready, and safe for concurrent use.
type Limit struct {
	// Gauge returns that of a server, from 1. It may be nil.
	Gauge func(server int) Gauge

	mu      sync.Mutex
	holders map[string]int // requests that are under way or were let in, by key
	known   bool           // the service has a rate limit
	refused int
	err     error
}

// Do sends a request under a key. Its last attempt may still be limited. A nil Limit sends once.
func (l *Limit) Do(ctx context.Context, key string, send Send) { l.DoAt(ctx, 1, key, send) }

// DoAt is Do for one of several servers, from 1.
func (l *Limit) DoAt(ctx context.Context, server int, key string, send Send) {
	if l == nil {
		send()
		return
	}
	limited := false
	gauge := Gauge(NoGauge{})
	if l.Gauge != nil {
		gauge = l.Gauge(server)
	}
	err := waitAt(ctx, gauge, func() (again bool, retryAfter string) {
		l.update(func() { l.holders[key]++ })
		answered := gauge.Sending()
		limited, retryAfter = send()
		sure := answered(limited)
		if limited {
			l.update(func() {
				l.holders[key]--
				l.known = l.known || sure || l.holders[key] == 0
				again = l.known && l.err == nil
			})
		}
		return again, retryAfter
	})
	l.update(func() {
		if limited {
			l.refused++
		}
		if errors.As(err, new(Error)) {
			l.err = err
		}
	})
}

func (l *Limit) update(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holders == nil {
		l.holders = map[string]int{}
	}
	change()
}

// Confirm notes that the service has a rate limit.
func (l *Limit) Confirm() { l.update(func() { l.known = true }) }

// Renew says that the service takes requests again.
func (l *Limit) Renew() { l.update(func() { l.err = nil }) }

// State says whether the service has a rate limit, how many requests have ended with a 429, and why waiting was given up.
func (l *Limit) State() (known bool, refused int, err error) {
	l.update(func() { known, refused, err = l.known, l.refused, l.err })
	return known, refused, err
}
