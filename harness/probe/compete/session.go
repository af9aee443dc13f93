package compete

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// session plays the trials of one stage, each trial only once. After an error or a final finding it plays nothing, and
// returns empty results. So its callers need not check for errors.
type session struct {
	Options
	runner  Runner
	service Service
	results map[string]played // by Trial.key
	outcome Outcome

	opponent *Opponent // the second request; nil for the main request itself
	atLimit  bool      // the trials begin with room for one execution
	quota    bool      // a 429 has proved to come from a quota
	raced    bool      // two different requests have raced
	ended    bool      // by a finding
	err      error
}

type played struct {
	trial  Trial
	result Result
}

func newSession(runner Runner, o Options) *session {
	s := &session{Options: o, runner: runner, service: runner.Service(), results: map[string]played{}}
	if alone := (Trial{}).sending(0); s.wouldRecur(alone, o.Alone) {
		s.results[alone.key()] = played{alone, o.Alone}
	}
	return s
}

func (s *session) goesOn(ctx context.Context) bool {
	return s.err == nil && ctx.Err() == nil && !s.ended
}

// mayPlay is goesOn before a trial. A trial that an interrupt prevents is an error, so that the stage cannot pass.
func (s *session) mayPlay(ctx context.Context) bool {
	if s.err == nil && !s.ended {
		s.err = ctx.Err()
	}
	return s.goesOn(ctx)
}

// run returns the result of an equal trial, or else plays the trial.
func (s *session) run(ctx context.Context, t Trial) Result {
	known, found := s.results[t.key()]
	if found && s.goesOn(ctx) {
		return known.result
	}
	r := s.runAgain(ctx, t)
	if s.wouldRecur(t, r) {
		s.results[t.key()] = played{t, r}
	}
	return r
}

// wouldRecur is false for a result that may be chance: an error, a rate limit, or a refusal of the usual request.
func (s *session) wouldRecur(t Trial, r Result) bool {
	isError := func(a serial.Answer) bool { return !a.IsSuccess() && !isRefusal(a) }
	return r.Played && !slices.ContainsFunc(r.Answers, isError) && !s.isRateLimited(r) && (r.succeeded() || t.IsMadeUp())
}

func (s *session) play(ctx context.Context, t Trial) (r Result) {
	if s.mayPlay(ctx) {
		r, s.err = s.runner.Run(ctx, s.withQuota(t))
	}
	return r
}

// trace returns the steps of one request. before may be nil.
func (s *session) trace(ctx context.Context, t Trial, before func(Rows, []schedule.Step)) (r Result) {
	known := s.results[t.key()].result
	if !s.mayPlay(ctx) {
		return r
	}
	if len(known.Steps) > 0 && before == nil {
		return known
	}
	r, s.err = s.runner.Trace(ctx, s.withQuota(t), before)
	if before == nil && s.wouldRecur(t, r) {
		s.results[t.key()] = played{t, r}
	}
	return r
}

func (s *session) race(ctx context.Context, t Trial) {
	if s.mayPlay(ctx) {
		s.raced = true
		goOn, err := s.runner.Race(ctx, s.withQuota(t))
		s.ended, s.err = !goOn, err
	}
}

func (s *session) raceJobs(ctx context.Context, t Trial, race JobRace) {
	if s.mayPlay(ctx) {
		goOn, err := s.runner.RaceJobs(ctx, s.withQuota(t), race)
		s.ended, s.err = !goOn, err
	}
}

func (s *session) raceFor(ctx context.Context, t Trial, shows func(Result) bool) (raised duty.Raised) {
	if s.mayPlay(ctx) {
		raised, s.err = s.runner.RaceFor(ctx, s.withQuota(t), shows)
	}
	return raised
}

// prepare changes the second request. What the main request does alone stays known, unless its values change too.
func (s *session) prepare(ctx context.Context, opponent *Opponent) {
	if opponent == s.opponent || !s.mayPlay(ctx) {
		return
	}
	s.err = s.runner.Prepare(ctx, opponent)
	s.opponent, s.service = opponent, s.runner.Service()
	maps.DeleteFunc(s.results, func(_ string, p played) bool { return s.service.NewValues || !p.trial.isSingle() })
}

// beginAt lets all later trials begin in a state with room for one execution. It returns the pair to race there.
func (s *session) beginAt(ctx context.Context, near state) Trial {
	s.atLimit = true
	s.assume(near)
	pair := near.Trial
	if (len(pair.Edits) > 0 || pair.Fill > 0) && s.mayPlay(ctx) {
		s.err = s.runner.Keep(ctx, s.withQuota(pair))
		clear(s.results)
	}
	pair.Edits, pair.Fill = nil, 0
	return pair
}

func (s *session) assume(near state) {
	if near.madeUp != "" {
		s.runner.Assume(near.madeUp + ", which brings a limit near, can also come about in use")
	}
}

func (s *session) noteGap(obstacle duty.Obstacle, at string) {
	s.outcome.Gaps = schedule.AddNew(s.outcome.Gaps, duty.Gap{Obstacle: obstacle, At: at})
}

func (s *session) noteNotChecked(what string) {
	s.outcome.NotChecked = schedule.AddNew(s.outcome.NotChecked, what)
}
