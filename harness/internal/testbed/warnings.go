package testbed

import (
	"context"
	"sync"
)

type warningsKey struct{}

// WithWarnings returns a context whose testbeds call show before they put something of the user's at risk. Each line
// comes once.
func WithWarnings(ctx context.Context, show func(line string)) context.Context {
	var shown sync.Map
	return context.WithValue(ctx, warningsKey{}, func(line string) {
		if _, again := shown.LoadOrStore(line, true); !again {
			show(line)
		}
	})
}

func warn(ctx context.Context, line string) {
	if show, found := ctx.Value(warningsKey{}).(func(string)); found {
		show(line)
	}
}
