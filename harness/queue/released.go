// Package queue only forwards, to harness/internal/command/queue, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/command/queue].
package queue

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/command/queue"
)

// Coordinator hands out tasks and collects the answers. One goroutine may use it.
type Coordinator = internal.Coordinator

// NewCoordinator joins a queue. Every worker sees the setup. A task is tried so many times.
func NewCoordinator(ctx context.Context, dsn string, terms SharedConfig, setup any, tries int) (c *Coordinator, err error) {
	return internal.NewCoordinator(ctx, dsn, terms, setup, tries)
}

// FailedError is the answer to a task that no worker could finish.
type FailedError = internal.FailedError

// Local is a queue on this machine, with worker processes that are started again if somebody kills them.
type Local = internal.Local

// StartLocal starts the workers of a queue of their own. command gives the arguments of this program that make it a worker. failed is called when a worker
// ends by itself.
func StartLocal(ctx context.Context, workers int, binDir string, command func(dsn string) []string, failed func(error)) (l *Local, err error) {
	return internal.StartLocal(ctx, workers, binDir, command, failed)
}

// SharedConfig is what a coordinator and its workers must have in common.
type SharedConfig = internal.SharedConfig

// ErrRefused is wrapped by the errors of workers that do not fit a coordinator.
var ErrRefused = internal.ErrRefused

// Task is what a worker does for a coordinator.
type Task = internal.Task

// Work does one task after the other until ctx ends; it finishes the last one, or gives it back if ctx limits the wait
// for that. Coordinators with other terms end it with ErrRefused.
func Work(ctx context.Context, dsn string, terms SharedConfig, do func(context.Context, Task) (any, error)) (err error) {
	return internal.Work(ctx, dsn, terms, do)
}
