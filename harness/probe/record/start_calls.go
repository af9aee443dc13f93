package record

import (
	"context"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A process may make a call because it has started, as a development server asks for updates. In a replay that call may
// fall into the first request. This file finds such calls, so that no test starts a new process for each attempt.

// startCalls are the kinds of calls that came before the first request that may write.
type startCalls struct {
	soFar func() []string

	once  sync.Once
	kinds []string
}

func (s *startCalls) watch(begin beginFunc) beginFunc {
	return func(ctx context.Context, req Request) func(answer) {
		if req.writes() {
			s.once.Do(func() { s.kinds = s.soFar() })
		}
		return begin(ctx, req)
	}
}

// beside lists those that a request has not made itself. Call it after the last request.
func (s *startCalls) beside(k *Kept) []string {
	s.once.Do(func() {}) // waits for a request that is setting them
	return slices.DeleteFunc(slices.Clone(s.kinds), func(kind string) bool {
		return slices.ContainsFunc(k.Changes, func(c effect.Change) bool { return c.Table == kind })
	})
}
