package linger

import (
	"context"
	"testing"
	"testing/synctest"
)

func TestOnlyDiscardedWorkEndsAtOnce(t *testing.T) {
	for cause, ends := range map[error]bool{context.Canceled: false, context.DeadlineExceeded: false, ErrDiscarded: true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, end := context.WithCancelCause(t.Context())
			past, cancel := Past(ctx)
			defer cancel()
			end(cause)
			if synctest.Wait(); IsDiscarded(past) != ends || (past.Err() != nil) != ends {
				t.Errorf("after %v: %v", cause, past.Err())
			}
		})
	}
}
