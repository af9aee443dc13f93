// Package shortcut runs a launcher only once. It watches a start by the whole command, such as npm start. Later starts
// run the program that this has led to, if the launcher did nothing else that they need. It knows no launcher by name.
// See harness/testbed/README.md.
package shortcut

import (
	"context"
	"sync"
	"sync/atomic"
)

// Book has the shortcuts of one test. The zero value is ready, and safe for concurrent use.
type Book struct {
	commands sync.Map // each *command, by its name
	closed   atomic.Bool
}

// Use is what one stage does with a book. A nil Use takes no shortcut.
type Use struct {
	book       *Book
	onlyLearns bool
	suspended  atomic.Bool
}

type useKey struct{}

// Open returns a context whose starts may take shortcuts.
func (b *Book) Open(ctx context.Context) context.Context {
	return context.WithValue(ctx, useKey{}, &Use{book: b})
}

// Learning returns a context whose starts run their whole commands, and show later starts the way.
func (b *Book) Learning(ctx context.Context) context.Context {
	return context.WithValue(ctx, useKey{}, &Use{book: b, onlyLearns: true})
}

// In returns the use of a context; nil for none.
func In(ctx context.Context) *Use {
	u, _ := ctx.Value(useKey{}).(*Use)
	return u
}

// Suspend says whether the next starts of this use run their whole commands.
func (u *Use) Suspend(is bool) {
	if u != nil {
		u.suspended.Store(is)
	}
}

// CloseBook makes all later starts of the test run their whole commands.
func (u *Use) CloseBook() {
	if u != nil {
		u.book.closed.Store(true)
	}
}

// Allows reports whether a process may be used that runs without its launcher.
func (u *Use) Allows() bool { return u != nil && !u.suspended.Load() && !u.book.closed.Load() }

func (u *Use) takes() bool { return u.Allows() && !u.onlyLearns }
