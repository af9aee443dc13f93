// Package linger lets work go on after an interruption, unless nobody will read its result.
package linger

import (
	"context"
	"errors"
)

// ErrDiscarded is the cause with which a context ends when its result is no longer needed.
var ErrDiscarded = errors.New("the result is no longer needed")

// IsDiscarded reports whether a context has ended with that cause.
func IsDiscarded(ctx context.Context) bool { return errors.Is(context.Cause(ctx), ErrDiscarded) }

// Past returns a context that outlives ctx, unless ctx is discarded. It ends at the limit of ctx, if there is one.
func Past(ctx context.Context) (context.Context, context.CancelFunc) {
	past, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if IsDiscarded(ctx) {
			cancel(ErrDiscarded)
		}
	})
	past, end := Limited(past)
	return past, func() {
		end()
		stop()
		cancel(nil)
	}
}
