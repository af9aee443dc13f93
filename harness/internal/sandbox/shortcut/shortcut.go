// Package shortcut runs a launcher only once. It watches a start by the whole command, such as npm start. Later starts
// run the program that this has led to, if the launcher did nothing else that they need. It knows no launcher by name.
// See docs/internals/testbeds.md.
package shortcut

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// Book has the shortcuts of one test. The zero value is ready, and safe for concurrent use.
type Book struct {
	commands sync.Map // each *command, by its name
	closed   atomic.Bool
}

// Close makes all later starts use their whole commands.
func (b *Book) Close() { b.closed.Store(true) }

// Use is what one run of a stage does with a book. A nil Use takes no shortcut.
type Use struct {
	book                    *Book
	onlyLearns              bool
	whole, suspended, taken atomic.Bool

	mu        sync.Mutex
	confirmed []string
}

type useKey struct{}

// Open returns a context whose starts may take shortcuts. The caller must ask Taken before it trusts a failure.
func (b *Book) Open(ctx context.Context) (context.Context, *Use) {
	u := &Use{book: b}
	return context.WithValue(ctx, useKey{}, u), u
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

// Forbid makes the later starts of this use run their whole commands.
func (u *Use) Forbid() {
	if u != nil {
		u.whole.Store(true)
	}
}

// Suspend is Forbid for a time.
func (u *Use) Suspend(is bool) {
	if u != nil {
		u.suspended.Store(is)
	}
}

func (u *Use) allows() bool {
	return u != nil && !u.whole.Load() && !u.suspended.Load() && !u.book.closed.Load()
}

// Take reports whether a process may be used that runs without its launcher, and notes that.
func (u *Use) Take() bool {
	if !u.allows() || u.onlyLearns {
		return false
	}
	u.taken.Store(true)
	return true
}

// Taken reports whether such a process was used.
func (u *Use) Taken() bool { return u.taken.Load() }

// Confirm notes checks that have failed while each process had its launcher.
func (u *Use) Confirm(checks ...string) {
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.confirmed = append(u.confirmed, checks...)
}

// Confirmed lists those checks.
func (u *Use) Confirmed() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.confirmed)
}
