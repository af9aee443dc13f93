// Package cost counts what a user waits for. Unlike seconds, these counts do not depend on the machine.
package cost

import "context"

// Cost is the work of a test, or of one of its stages.
type Cost struct {
	Starts     int `json:"starts"`     // of the service's servers and workers
	Operations int `json:"operations"` // warm-ups, controls and trials. A scenario counts the keys of its load itself
}

type watcherKey struct{}

// Watch returns a context whose costs go to a function, and to the watchers of its parent too.
func Watch(parent context.Context, add func(Cost)) context.Context {
	return context.WithValue(parent, watcherKey{}, func(c Cost) {
		Add(parent, c)
		add(c)
	})
}

// Add reports a cost to the watchers of a context, if it has any.
func Add(ctx context.Context, c Cost) {
	if add, watched := ctx.Value(watcherKey{}).(func(Cost)); watched {
		add(c)
	}
}
