package linger

import (
	"context"
	"errors"
	"time"
)

// Grace is how long an interrupted command still waits for the service: for a start, or for its work. With the 5 seconds
// that a process has to stop, the command ends within 10.
const Grace = 4 * time.Second

// LastRead is how long an interrupted command may still read what the service has done. Then it saves its results.
const LastRead = 8 * time.Second

// ErrOverdue is the cause with which a wait ends after that time.
var ErrOverdue = errors.New("the command was interrupted, and the service had not finished")

// limitKey is the key of the limit that lies so long after the interruption.
type limitKey time.Duration

// WithLimit returns a context for work that may outlive ctx by Grace, and not at all if ctx is discarded. The limit is a
// value, so it reaches work that has left the context.
func WithLimit(ctx context.Context) context.Context {
	limited := ctx
	for _, after := range []time.Duration{Grace, LastRead} {
		limit, end := context.WithCancelCause(context.Background())
		context.AfterFunc(ctx, func() {
			if IsDiscarded(ctx) {
				end(ErrDiscarded)
				return
			}
			time.AfterFunc(after, func() { end(ErrOverdue) })
		})
		limited = context.WithValue(limited, limitKey(after), limit)
	}
	return limited
}

func limitOf(ctx context.Context, after time.Duration) context.Context {
	if limit, has := ctx.Value(limitKey(after)).(context.Context); has {
		return limit
	}
	return context.Background()
}

// Overdue says why the limit of ctx has passed. It is nil before, and without a limit.
func Overdue(ctx context.Context) error { return context.Cause(limitOf(ctx, Grace)) }

// Limited returns a context that also ends at the limit of ctx.
func Limited(ctx context.Context) (context.Context, context.CancelFunc) {
	return until(ctx, limitOf(ctx, Grace))
}

// Reading returns a context for reading evidence. It lasts for a time, also after ctx has ended, but at most LastRead then.
func Reading(ctx context.Context, within time.Duration) (context.Context, context.CancelFunc) {
	bounded, cancel := context.WithTimeout(context.WithoutCancel(ctx), within)
	reading, end := until(bounded, limitOf(ctx, LastRead))
	return reading, func() {
		end()
		cancel()
	}
}

func until(ctx, limit context.Context) (context.Context, context.CancelFunc) {
	limited, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(limit, func() { cancel(context.Cause(limit)) })
	return limited, func() {
		stop()
		cancel(nil)
	}
}
