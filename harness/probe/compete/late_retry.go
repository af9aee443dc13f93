package compete

import (
	"context"
	"slices"
)

// retryAfterSecond sends the main request, the second one, and the main request again. A guard that remembers only the
// latest key then works twice. The race that follows such a sign confirms and reports it.
func (s *session) retryAfterSecond(ctx context.Context) {
	if !s.HasIdentity {
		return
	}
	again := s.run(ctx, Trial{Unjudged: true}.sending(0, 1, 0))
	if again.successes() < len(again.Answers) || len(again.Answers) < 3 {
		return
	}
	both := s.run(ctx, Trial{}.sending(0, 1))
	if both.successes() < 2 || !s.didMore(both, again) {
		return
	}
	if first := s.run(ctx, Trial{}.sending(0)); !s.didMore(first, s.run(ctx, Trial{Unjudged: true}.sending(0, 0))) { // other stages judge a plain retry
		s.race(ctx, Trial{Retried: true})
	}
}

// didMore reports whether a longer trial has added more rows than a shorter one, or moved a total further.
func (s *session) didMore(shorter, longer Result) bool {
	totals := slices.DeleteFunc(s.candidatesIn(shorter.Rows), func(l limit) bool { return !l.usage().addsUp })
	return countNew(longer.Work) > countNew(shorter.Work) || movedFurther(readAll(totals, shorter.Rows), longer) != ""
}
