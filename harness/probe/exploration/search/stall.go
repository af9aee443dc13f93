package search

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// closeSteps is how many steps in a row are tried for a stall. Later ones are tried further and further apart.
const closeSteps = 8

// StallInRounds holds a request at its steps until a retry has taken its key over, and then lets it go on. With ages,
// the rounds wait for a claim only to confirm a finding. keptOut is true if no retry took over in any round.
func (x *Searcher) StallInRounds(ctx context.Context, ages bool) (_ schedule.Result, keptOut bool, _ error) {
	s, err := x.Scenario()
	if err != nil {
		return schedule.Result{}, false, err
	}
	x.FreeLastServer()
	var claimed []int // the steps before which a retry is told to wait
	for step, more := 1, true; more; step += 1 + step/closeSteps {
		run, err := x.stall(ctx, s, step, 0)
		if err != nil {
			return schedule.Result{}, false, err
		}
		if more = run.held; run.toldToWait {
			claimed = append(claimed, step)
		}
	}
	if len(claimed) == 0 { // a retry waits for the request itself, so one round shows it all
		claimed = []int{1}
	}
	places := slices.Compact([]int{claimed[0], claimed[len(claimed)/2], claimed[len(claimed)-1]})
	const story = "The first attempt was held until its claim had expired and a retry had taken over. Then it went on."
	keptOut = true
	play := func(s explore.Scenario, n int) (schedule.Outcome, error) {
		run, err := x.stall(ctx, s, places[n], x.claimEndsWithin())
		if err != nil {
			return schedule.Outcome{}, err
		}
		keptOut = keptOut && run.keptOut
		run.plays[0].Passed = true // it may give up, since it has lost its claim
		return s.Judge(ctx, run.c, run.plays)
	}
	r, err := x.PlayRounds(ctx, story, len(places), 1, func(s explore.Scenario, n int) (schedule.Outcome, error) {
		runs := 0
		return operation.UntilJudged(func() (schedule.Outcome, error) {
			runs++
			x.Ages = ages && runs <= 2 // the second run is the one that waits
			return play(s, n)
		})
	})
	r.Stalled = true
	return r, keptOut, err
}

// claimEndsWithin is how long a held request gets retries.
func (x *Searcher) claimEndsWithin() time.Duration {
	known := x.Known.Snapshot()
	if lifetime := cmp.Or(x.Bed.Target.StaleAfter(), known.Takeover); lifetime > 0 {
		return lifetime + wait.RecoveryBeyond
	}
	return max(known.Recovered+rig.LongEnough, rig.FirstAge)
}

// stalled is a request that was held, and its retries.
type stalled struct {
	c                   explore.Case
	plays               []explore.Play
	held                bool
	toldToWait, keptOut bool // the first retry, and the last one, had no final answer while the request was held
}

// stall lets a request take some steps, and retries it for some time, at another process if there is one.
func (x *Searcher) stall(ctx context.Context, s explore.Scenario, steps int, during time.Duration) (out stalled, _ error) {
	request, cases := s.Actors[0], make(chan explore.Case, 1)
	s.Saved, s.Actors = nil, []explore.Actor{{Name: request.Name, Act: func(ctx context.Context, c explore.Case) explore.Play {
		cases <- c
		return request.Act(ctx, c)
	}}}
	s.Judge = func(_ context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		out.c, out.plays = c, plays
		return schedule.Outcome{}, nil
	}
	run, err := x.System(s).Begin(ctx)
	if err != nil {
		return out, err
	}
	if x.Opts.OneProcess {
		defer x.Gated[1].SetOwner(explore.Shared)
	}
	var retries explore.Play
	retried, done := context.WithCancel(ctx)
	defer done()
	var retrying sync.WaitGroup
	for step := 0; err == nil; step++ {
		var m explore.Moment
		if m, err = run.Settle(ctx); err != nil || m.Over {
			break
		}
		if step == steps {
			out.held = true
			x.Stage.ResumeJobs()   // otherwise the stage would pause the retries too, since it takes their steps for jobs
			if x.Opts.OneProcess { // the stage would hold the retries too
				x.Gated[1].SetOwner(explore.Unowned)
			}
			var isAgeing atomic.Bool
			isAgeing.Store(x.Ages)
			retrying.Go(func() {
				defer done()
				retries = x.retryFor(ctx, <-cases, during, &isAgeing)
			})
			if x.awaitRetries(retried, during, &isAgeing); retried.Err() != nil {
				retrying.Wait()
				out.toldToWait = !x.RetryClient().Final(retries.Sent[0])
				out.keptOut = !x.RetryClient().Final(retries.Sent[len(retries.Sent)-1])
			}
		}
		if out.held && x.Opts.OneProcess { // Finish releases its step
			break
		}
		if err = run.Release(m.Held[0]); errors.Is(err, explore.ErrDiverged) { // the request has given that step up
			err = nil
		}
	}
	_, finishing := run.Finish(ctx)
	if out.held {
		retrying.Wait()
		out.plays = append(out.plays, retries)
	}
	return out, errors.Join(err, finishing)
}

// awaitRetries returns when the retries have ended, or when one of them waits for the held request. The database shows
// that for its locks. Otherwise a late answer counts as such a wait, unless the service is known to tell duplicates to wait.
func (x *Searcher) awaitRetries(ctx context.Context, during time.Duration, isAgeing *atomic.Bool) {
	lastAnswer := rig.LongEnough
	if known := x.Known.Snapshot(); known.KeepsWaiting || known.Takeover > 0 {
		lastAnswer = rig.AnsweredWithin
	}
	until := time.Now().Add(during)
	ctx, cancel := context.WithDeadline(ctx, until.Add(lastAnswer))
	defer cancel()
	x.Ops.Await(ctx, wait.Blocked(func() bool { return isAgeing.Load() || time.Now().After(until) }))
}

// retryFor repeats a request until it has a final answer, at least once. It clears isAgeing when it begins to really wait.
func (x *Searcher) retryFor(ctx context.Context, c explore.Case, d time.Duration, isAgeing *atomic.Bool) explore.Play {
	client, until := x.RetryClient(), time.Now().Add(d)
	var sent []explore.Attempt
	if x.Ages {
		sent = x.AgeClaim(ctx, c, x.Send(ctx, client, c, target.Usual), d, true).Sent
	}
	if isAgeing.Store(false); len(sent) == 0 || !client.Final(sent[len(sent)-1]) {
		if s := x.Series(); s != nil && s.Rests != nil && d > rig.LongEnough+rig.AnsweredWithin {
			s.Rests()
		}
		isOver := func([]explore.Attempt) bool { return time.Now().After(until) }
		sent = append(sent, client.Settle(ctx, c, x.Request(c, target.Usual), d+rig.AnsweredWithin, isOver)...)
	}
	play := client.Play(sent[len(sent)-1])
	play.Sent, play.DoneNS = sent, int64(time.Since(c.Began))
	return play
}
