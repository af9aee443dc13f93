// Package loadgen only forwards, to harness/internal/engine/loadgen, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/engine/loadgen].
package loadgen

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/engine/loadgen"
)

// Holder stops requests between two of their statements.
type Holder = internal.Holder

// Hold is one request that is to be held.
type Hold = internal.Hold

// Limits bound what is sent to a server on another machine. Zero values limit nothing.
type Limits = internal.Limits

// ErrCapped is the error of a request that was not sent because Limits.Total was reached.
var ErrCapped = internal.ErrCapped

// Progress is informed about the progress of a run, by one goroutine at a time, about ten times a second.
type Progress = internal.Progress

// HeaderOperation is the header with the operation's id, on every request.
const HeaderOperation = internal.HeaderOperation

// Config is what a run of the load generator needs. Plan, Targets, Writer and Zero must be set.
type Config = internal.Config

// Settle says for how long keys without a final answer are retried after the phases. With Within 0 they are not.
type Settle = internal.Settle

// Result is what a run returns in addition to the history.
type Result = internal.Result

// FinalAnswer is when an operation got its final answer after the phases.
type FinalAnswer = internal.FinalAnswer

// Run sends all operations. It returns when they have ended and every key has a final answer, or Settle.Within is over. When ctx ends it returns soon and
// without an error; attempts in flight are recorded as interrupted. An error means that the run could not start.
func Run(ctx context.Context, c Config) (Result, error) {
	return internal.Run(ctx, c)
}
