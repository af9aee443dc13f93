package process

import (
	"context"
	"strings"
	"sync"
)

// Wait is a wait for another program, such as a migration or a server that starts.
type Wait struct {
	For      string        // names the program for people
	LastLine func() string // of its output so far; it may hold secrets
}

// Watcher learns that a wait begins. It returns what is called when the wait ends.
type Watcher func(Wait) (end func())

type (
	watcherKey struct{}
	remarkKey  struct{}
)

// WithWatcher returns a context whose waits are told to a watcher.
func WithWatcher(ctx context.Context, w Watcher) context.Context {
	return context.WithValue(ctx, watcherKey{}, w)
}

// WithRemark returns a context whose waits have a remark after their name. It replaces an earlier remark.
func WithRemark(ctx context.Context, remark string) context.Context {
	return context.WithValue(ctx, remarkKey{}, remark)
}

// Begin tells the watcher of a context, if it has one. The caller calls end once.
func (w Wait) Begin(ctx context.Context) (end func()) {
	if remark, found := ctx.Value(remarkKey{}).(string); found {
		w.For += ", " + remark
	}
	if watcher, found := ctx.Value(watcherKey{}).(Watcher); found {
		return watcher(w)
	}
	return func() {}
}

// LastLineOf returns a Wait.LastLine for what a log file gets from now on. It may hold the lines of an earlier process.
func LastLineOf(log string) func() string {
	read := func() string {
		lines, _ := LastLines(log, 1) // a log that cannot be read has none
		return strings.Join(lines, "")
	}
	old := read()
	return func() string {
		if line := read(); line != old {
			return line
		}
		return ""
	}
}

// Output keeps the end of what a program writes. It is safe for concurrent use.
type Output struct {
	mu  sync.Mutex
	end []byte
}

// Write implements io.Writer.
func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.end = append(o.end, p...); len(o.end) > 2*longestTail {
		o.end = append(o.end[:0], o.end[len(o.end)-longestTail:]...)
	}
	return len(p), nil
}

// LastLine is a Wait.LastLine.
func (o *Output) LastLine() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return strings.Join(Tail(string(o.end), 1), "")
}
