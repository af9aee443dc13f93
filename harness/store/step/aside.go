package step

import "context"

type asideKey struct{}

// OnSetAside returns a context for Controller.Decide, in which SetAside calls a function.
func OnSetAside(ctx context.Context, call func()) context.Context {
	return context.WithValue(ctx, asideKey{}, call)
}

// SetAside is called by a controller that keeps a step waiting because a background job has sent it. No attempt may wait
// for the end of such a step.
func SetAside(ctx context.Context) {
	if call, ok := ctx.Value(asideKey{}).(func()); ok {
		call()
	}
}
