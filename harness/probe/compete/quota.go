package compete

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// A rate limit and a full quota may both answer 429. A rate limit counts requests, and says nothing about the data.
// A quota counts work, so a rewind ends it and waiting does not. It is raced like any other limit.

// runAgain plays a trial, also if its result is known. At a 429 it finds out whether a quota is full.
func (s *session) runAgain(ctx context.Context, t Trial) Result {
	patient := t
	patient.On429 = WaitOrReport
	r := s.play(ctx, patient)
	if !s.isRateLimited(r) {
		return r
	}
	s.service = s.runner.Service() // the runner may have learned the allowance of a process
	s.quota = s.service.Allowance == 0 && s.isQuota(ctx, t, r)
	fitsNewProcess := s.service.Allowance > t.Fill+len(t.Order)
	if !s.quota && (t.On429 == WaitOrStop || fitsNewProcess) {
		return s.play(ctx, t)
	}
	return r
}

// isQuota takes a trial that has ended with a 429, such as at its sixth request. A quota refuses the sixth request
// again after a rewind. But it admits six copies of the usual request, since only the first copy does any work.
func (s *session) isQuota(ctx context.Context, t Trial, refused Result) bool {
	t.On429 = Report
	again := s.play(ctx, t)
	if !again.has429() || again.successes() != refused.successes() {
		return false
	}
	sent := len(refused.Answers)
	control := Trial{Fill: min(t.Fill, sent), Duplicate: true, Unjudged: true, On429: Report}
	copies := s.play(ctx, control.sending(t.Order[:sent-control.Fill]...))
	return copies.succeeded() && !copies.has429() && !s.endsWithTime(ctx, t, again)
}

// endsWithTime plays a refused trial again. At its 429, the times that it has written go back by the wait that the
// service asks for, or by an hour.
func (s *session) endsWithTime(ctx context.Context, t Trial, refused Result) bool {
	const rounding = 2 * time.Second
	wait, edited := cmp.Or(refused.Wait, effect.Backdated)+rounding, map[effect.Place]bool{}
	for _, row := range refused.Rows {
		times := effect.SetBack(row.Row, effect.Backdated, wait)
		for _, column := range slices.Sorted(maps.Keys(times)) {
			if at := (effect.Place{Table: row.Table, Column: column}); row.Added && !edited[at] {
				edited[at] = true
				t.AfterWait = append(t.AfterWait, capture.Assign{Group: capture.Group{Table: row.Table}, Column: column, To: times[column]})
			}
		}
	}
	return len(t.AfterWait) > 0 && s.play(ctx, t).successes() > refused.successes()
}

func (s *session) isRateLimited(r Result) bool { return r.has429() && !s.quota }

// withQuota keeps the runner from waiting for a quota.
func (s *session) withQuota(t Trial) Trial {
	if s.quota {
		t.On429 = Report
	}
	return t
}
