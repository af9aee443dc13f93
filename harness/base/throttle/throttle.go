// Package throttle waits for the rate limit of a service. A 429 that our own requests have caused says nothing about it.
package throttle

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// Patience bounds the waits for one request. A limit that needs more leaves too little for a test.
const Patience = 20 * time.Second

// firstPause is the wait after a 429 without Retry-After. Each further one is twice as long.
const firstPause = 250 * time.Millisecond

// TooLittle is the one line about a limit that keeps a test from its result.
const TooLittle = "the rate limit of the service (429) leaves too few requests. Raise it for the test, such as in start.env; " +
	"if 429 means something else, declare it under answers"

// Error says that waiting did not help, or would take too long.
type Error struct{ Asked time.Duration }

func (e Error) Error() string {
	if e.Asked == 0 {
		return TooLittle
	}
	return fmt.Sprintf("%s (it asks to wait %v)", TooLittle, e.Asked.Round(time.Second))
}

// RetryAfter reads that header, in seconds or as a date; 0 if it says nothing.
func RetryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseFloat(header, 64); err == nil && seconds > 0 {
		return time.Duration(min(seconds, 1e6) * float64(time.Second))
	}
	if at, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(at))
	}
	return 0
}

// Send makes one attempt, and says whether the rate limit has refused it.
type Send func() (limited bool, retryAfter string)

// Do repeats a request while it is limited. It returns an Error, or that of the context.
func Do(ctx context.Context, send Send) error { return within(ctx, Patience, send) }

func within(ctx context.Context, patience time.Duration, send Send) error {
	var waited time.Duration
	for pause := firstPause; ; pause *= 2 {
		limited, header := send()
		if !limited {
			return nil
		}
		asked := RetryAfter(header)
		wait := max(asked, pause)
		if asked > 0 {
			wait = max(asked, firstPause)
		}
		waited += wait
		if waited > patience {
			return Error{asked}
		}
		if deadline, has := ctx.Deadline(); has && time.Until(deadline) < wait {
			return context.DeadlineExceeded
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
