package loadgen

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// Under a rate a crowd goes out at one instant, and then one request after the other.
func TestARateLetsOneCrowdThroughAndThenKeepsStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m limiter
		m.limit(Limits{Rate: 10})
		begun := time.Now()
		for n := range 3 * burst {
			err := m.wait(t.Context())
			want := max(0, time.Duration(n+1-burst)) * 100 * time.Millisecond
			if waited := time.Since(begun).Round(time.Millisecond); err != nil || waited != want {
				t.Fatalf("request %d waited %v, %v, want %v", n+1, waited, err, want)
			}
		}
		time.Sleep(time.Hour)
		begun = time.Now()
		if err := m.wait(t.Context()); err != nil || time.Since(begun) > 0 {
			t.Errorf("after an hour of silence a request waits %v, %v", time.Since(begun), err)
		}
	})
}

func TestTheCapInAllIsNeverExceeded(t *testing.T) {
	var m, free limiter
	m.limit(Limits{Total: 2})
	for n := range 4 {
		if got := errors.Is(m.wait(t.Context()), ErrCapped); got != (n >= 2) {
			t.Errorf("request %d: capped %t", n+1, got)
		}
	}
	if err := free.wait(t.Context()); err != nil {
		t.Errorf("without caps: %v", err)
	}
}

// A request that is kept back until the run ends counts as interrupted, not as failed.
func TestARequestThatTheDeadlineOvertakesEndsWithTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m limiter
		m.limit(Limits{Rate: 0.1})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for range burst {
			if err := m.wait(ctx); err != nil {
				t.Fatal(err)
			}
		}
		if err := m.wait(ctx); !errors.Is(err, context.DeadlineExceeded) || ctx.Err() == nil {
			t.Errorf("%v, and the context %v", err, ctx.Err())
		}
	})
}
