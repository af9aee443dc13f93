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

type notesKey struct{}

// WithNotes returns a context whose testbeds first offer their warnings to hold, unless they are urgent. hold reports
// whether it has taken the line.
func WithNotes(ctx context.Context, hold func(line string) bool) context.Context {
	return context.WithValue(ctx, notesKey{}, hold)
}

func warn(ctx context.Context, line string) {
	hold, found := ctx.Value(notesKey{}).(func(string) bool)
	held := found && hold(line)
	if !held {
		warnAtOnce(ctx, line)
	}
}

// warnAtOnce is for a risk to the user's files, and for a download.
func warnAtOnce(ctx context.Context, line string) {
	if show, found := ctx.Value(warningsKey{}).(func(string)); found {
		show(line)
	}
}

// Warn is for the harness itself. It tells the user of something that has happened on a testbed.
func Warn(ctx context.Context, line string) { warn(ctx, line) }
