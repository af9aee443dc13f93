package linger

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAllWaitsAfterAnInterruptionShareOneGrace(t *testing.T) {
	for cause, want := range map[error]struct {
		after time.Duration
		cause error
	}{context.Canceled: {Grace, ErrOverdue}, ErrDiscarded: {0, ErrDiscarded}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancelCause(t.Context())
			detached := context.WithoutCancel(WithLimit(ctx))
			if time.Sleep(time.Hour); Overdue(detached) != nil {
				t.Error("overdue without an interruption")
			}
			interrupt(cause)
			began := time.Now()
			for range 2 {
				waiting, end := Limited(detached)
				<-waiting.Done()
				if got := context.Cause(waiting); !errors.Is(got, want.cause) || time.Since(began) != want.after {
					t.Errorf("%v: the wait ended after %v with %v", cause, time.Since(began), got)
				}
				end()
			}
		})
	}
}

func TestEvidenceIsReadPastAnInterruptionButNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		reading, end := Reading(WithLimit(ctx), time.Hour)
		defer end()
		interrupt()
		began := time.Now()
		if <-reading.Done(); !errors.Is(context.Cause(reading), ErrOverdue) || time.Since(began) != LastRead {
			t.Errorf("the read ended after %v with %v", time.Since(began), context.Cause(reading))
		}
	})
}
