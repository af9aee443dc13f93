package pairs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file plays the trials whose requests run in turn.

// use makes the requests follow a trial, until restore is called. No other code changes the group for a trial.
func (r *trialRunner) use(t compete.Trial) (c *requestGroup, restore func()) {
	x, c := r.x, r.x.combination
	judge, second, endpoint := x.Judge, c.of[1], c.endpoints[1]
	c.trial = t
	if len(t.Ways) > 0 {
		c.sendSecondAs(t.Ways[0])
	}
	if t.Unjudged {
		x.Judge = &explore.Judge{}
	}
	if t.On429 == compete.Report {
		x.waitAt429(nil)
	}
	return c, func() {
		c.trial, c.edited = compete.Trial{}, nil
		x.Judge, c.of[1], c.endpoints[1] = judge, second, endpoint
		x.waitAt429(&x.Limit)
	}
}

// waitAt429 gives all clients a rate limit to wait for. With nil, they do not wait.
func (x *Pairs) waitAt429(limit *throttle.Limit) {
	for _, client := range x.Clients {
		client.Limit = limit
	}
}

func (c *requestGroup) sendSecondAs(way target.Target) {
	c.of[1], c.endpoints[1] = way, mainEndpoint(way)
}

// errEdit marks an edit that was not made, as when a constraint forbids the value.
var errEdit = errors.New("edit a row")

func (c *requestGroup) edit(ctx context.Context, edits []capture.Edit) error {
	if len(edits) == 0 {
		return nil
	}
	rows, err := c.x.Pins.Rows(ctx)
	if err == nil {
		err = rows.Apply(ctx, edits...)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errEdit, err)
	}
	return nil
}

func (r *trialRunner) Run(ctx context.Context, t compete.Trial) (compete.Result, error) {
	return testbed.PastFirstExpiry(r.x.Bed.Logins, func() {}, func() (compete.Result, error) {
		return r.play(ctx, t, func(c *requestGroup) ([]serial.Answer, error) { return c.sendInTurn(ctx), nil })
	})
}

func (r *trialRunner) Trace(ctx context.Context, t compete.Trial, before func(compete.Rows, []schedule.Step)) (compete.Result, error) {
	var steps []schedule.Step
	traced, err := r.play(ctx, t, func(c *requestGroup) ([]serial.Answer, error) {
		var between func([]schedule.Step)
		if before != nil {
			rows, err := r.Rows(ctx) // connecting locks tables, so no step may be held yet
			if err != nil {
				return nil, err
			}
			between = func(done []schedule.Step) { before(rows, done) }
		}
		play, taken, err := c.playAlone(ctx, t.Order[0], between)
		steps = taken
		return []serial.Answer{c.answerTo(t.Order[0], play)}, err
	})
	traced.Steps = steps
	return traced, err
}

func (r *trialRunner) TraceJobs(ctx context.Context, before func(compete.Rows, *explore.Job)) error {
	_, err := r.play(ctx, compete.Trial{}, func(c *requestGroup) ([]serial.Answer, error) {
		rows, err := r.Rows(ctx)
		if err != nil {
			return nil, err
		}
		c.send(ctx, 0)
		for _, job := range r.x.Jobs.WorkingJobs() {
			r.x.Jobs.HoldBefore(ctx, job)
			before(rows, job)
		}
		return nil, nil
	})
	return err
}

func (r *trialRunner) Keep(ctx context.Context, t compete.Trial) error {
	c, restore := r.use(t)
	defer restore()
	_, err := c.fresh(ctx)
	if err != nil {
		return err
	}
	c.sendInTurn(ctx)
	c.changed = false
	err = r.x.Pins.Unpin(ctx)
	if err == nil {
		_, err = r.x.Ops.End(ctx, operation.Together, c.sentSoFar())
	}
	err = errors.Join(err, r.x.Pins.ReleaseRows(ctx))
	if err != nil {
		return err
	}
	return r.x.Pins.Pin(ctx)
}

// play rewinds, edits the rows, sends, and reads what has changed.
func (r *trialRunner) play(ctx context.Context, t compete.Trial, send func(*requestGroup) ([]serial.Answer, error)) (compete.Result, error) {
	err := r.x.combination.makeReady(ctx) // with the usual requests
	if err != nil {
		return compete.Result{}, err
	}
	c, restore := r.use(t)
	defer restore()
	_, err = c.begin(ctx)
	if errors.Is(err, errEdit) {
		_, err = c.end(ctx, nil)
		return compete.Result{}, err
	}
	if err != nil {
		return compete.Result{}, err
	}
	answers, err := send(c)
	if err == nil {
		err = r.recoverFrom(ctx, t, answers)
	}
	if err != nil {
		return compete.Result{}, err
	}
	played, err := c.endTrial(ctx)
	played.Answers, played.Wait = answers, c.askedWait
	return played, errors.Join(err, r.x.Keeper.Revive(ctx)) // a made-up value may have ended a process
}

// recoverFrom lets the stage go on after a rate limit, and after a server that a made-up value has left hanging.
func (r *trialRunner) recoverFrom(ctx context.Context, t compete.Trial, answers []serial.Answer) error {
	if len(answers) == 0 {
		return nil
	}
	switch status := answers[len(answers)-1].Status; {
	case status == http.StatusTooManyRequests && t.On429 == compete.WaitOrReport:
		r.x.RateLimit.PassLimit()
		r.x.Limit.Renew()
	case status == 0 && t.IsMadeUp() && !t.CheckRules, status >= http.StatusInternalServerError && t.RestartOnError:
		if t.RestartOnError {
			r.x.Keeper.Broke()
		}
		return r.x.ReplaceServers(ctx)
	}
	return nil
}

// sendInTurn sends the requests of the trial, up to the first answer that ends it.
func (c *requestGroup) sendInTurn(ctx context.Context) (answers []serial.Answer) {
	t := c.trial
	if len(t.Ways) > 1 {
		return c.sendWays(ctx)
	}
	seed := c.seeds[0]
	defer func() { c.seeds[0] = seed }()
	for n, request := range slices.Concat(make([]int, t.Fill), t.Order) {
		if n < t.Fill && !t.Duplicate {
			c.renewFirst()
		}
		play := c.send(ctx, request)
		if play.Answer.Status == http.StatusTooManyRequests && len(t.AfterWait) > 0 {
			_ = c.edit(ctx, t.AfterWait) // then the 429 stays
			play, t.AfterWait = c.send(ctx, request), nil
		}
		c.askedWait = play.AskedWait()
		answer := c.answerTo(request, play)
		answers = append(answers, answer)
		if t.AwaitJobs {
			c.x.Jobs.WorkOff(ctx)
		}
		isCutOff := answer.Status == 0 || answer.Status == http.StatusTooManyRequests
		if isCutOff || !answer.IsSuccess() && !t.Duplicate {
			break
		}
	}
	return answers
}

func (c *requestGroup) sendWays(ctx context.Context) (answers []serial.Answer) {
	for _, way := range c.trial.Ways {
		c.sendSecondAs(way)
		c.keys[1] = c.newKey(1)
		answer := c.answerTo(1, c.send(ctx, 1))
		answers = append(answers, answer)
		if answer.Status/100 != 4 {
			break
		}
	}
	return answers
}

// renewFirst makes the first request a new operation.
func (c *requestGroup) renewFirst() {
	c.keys[0] = c.of[0].Key.NewKey()
	if !c.of[0].SetupUsesUnique() {
		c.seeds[0] = c.keys[0]
	}
}

func (c *requestGroup) endTrial(ctx context.Context) (compete.Result, error) {
	if c.trial.CheckRules {
		harmful, err := c.endWithRules(ctx)
		return compete.Result{Played: true, Rows: c.undone, Harmful: harmful}, err
	}
	end, err := c.end(ctx, nil)
	editedSession := len(c.trial.Ways) > 0 && c.hasEditedSession()
	return compete.Result{Played: true, Rows: c.undone, Work: end.Rows, EditedSession: editedSession}, err
}

// endWithRules keeps a crash out of the report, since a made-up value has caused it.
func (c *requestGroup) endWithRules(ctx context.Context) (harmful bool, _ error) {
	defer c.x.IgnoreCrashes()()
	facts, err := c.readFacts(ctx, nil)
	if err != nil {
		return false, err
	}
	late, err := c.x.RestartAfterCrash(ctx)
	return len(late) > 0 || isHarmful(facts), err
}

// isHarmful reports whether requests have ended a process, or broken a rule of the target file.
func isHarmful(f invariant.ScheduleFacts) bool {
	isBroken := func(q evidence.AlwaysRows) bool { return q.Count > 0 || q.Failed != "" }
	return len(f.Crashes) > 0 || slices.ContainsFunc(f.Evidence.Always, isBroken)
}
