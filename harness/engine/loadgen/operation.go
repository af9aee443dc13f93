package loadgen

import (
	"context"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// run makes the attempts of one operation by its retry policy. ctx ends with the run; more ends when the phase starts nothing more. An operation
// with a key and without a final answer is left to settle.
func (s *sender) run(ctx, more context.Context, t attemptPlan) (succeeded bool, attempts int) {
	defer func() {
		s.d.finished.set(t.op.ID)
		s.d.progress.add(1)
	}()
	policy := s.d.Plan.Retry(t.op.Retry)
	for {
		var a history.Attempt
		var meaning contract.Answer
		if t.op.Twin && t.n == 1 {
			a, meaning = s.sendTwin(ctx, &t) // t is then the second attempt
		} else {
			a, meaning = s.attempt(ctx, t)
		}
		if s.d.isFinal(t.op, &a, meaning) {
			return a.Status < http.StatusBadRequest, t.n
		}
		// A client retries if there was no answer, or if the answer may change.
		retry := a.Outcome != history.Returned || a.Status >= 500 || a.Status == 429 || meaning != contract.AnswerUnknown
		tooLong := contract.RateLimited(a.Status, meaning) && retryAfter(&a) > throttle.Patience
		lasts := a.Outcome == history.Returned && s.d.Settle.Lasting[t.op.Route] == a.Status && s.d.isCompleted(t.op) // it is asked again at the end
		if t.n >= policy.Attempts || !retry || tooLong || lasts || over(ctx, more) {
			break
		}
		next := a.DoneNS + int64(policy.Wait(s.d.Plan.Seed, t.op.ID, t.n, retryAfter(&a)))
		s.d.sleep(more, next)
		if over(ctx, more) {
			break
		}
		t = attemptPlan{op: t.op, n: t.n + 1, intended: next}
	}
	s.d.open.add(*t.op, t.n)
	return false, t.n
}

// over reports whether nothing more is to be started. It checks both contexts because more ends a moment after ctx.
func over(ctx, more context.Context) bool { return ctx.Err() != nil || more.Err() != nil }
