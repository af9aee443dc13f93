package exploration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// warm sends requests to every server until its connections are open and its statements prepared, and checks that the target file is right.
func (x *Exploration) warm(ctx context.Context) error {
	late, rounds, check := x.bed.Target.Effects() > 0, warmUps, x.checkFresh
	if late { // the evidence is checked when no two jobs can race, and each request leaves them more to do
		rounds, check = max(1, warmUps/len(x.clients)), x.checkAnswered
	}
	if x.opts.known != nil && x.lease.Used || x.rewinds() {
		rounds = 1
	}
	for _, client := range x.clients {
		for range rounds {
			c, err := x.newCase(ctx)
			if err != nil {
				return err
			}
			if err = check(ctx, client, c); err != nil && rewinder.WayOf(x.bed).Why != "" { // it has worked from the checkpoint
				if err := x.checkStillWorks(ctx, client, 0); err != nil {
					return err
				}
				if c, err = x.newCase(ctx); err == nil {
					err = check(ctx, client, c)
				}
			}
			if errors.As(err, new(refusedError)) && !x.inTurn && !x.rewinds() { // a seat or a coupon that the request before has taken
				x.inTurn, x.alike = true, false
				if c, err = x.newCase(ctx); err != nil {
					return err
				}
				err = check(ctx, client, c)
				if refused, is := errors.AsType[refusedError](err); is && !x.lease.Used && renew.MayHelp(x.bed.Target, refused.status) {
					x.noteRanOut(renew.Refuses)
				}
			}
			if err != nil {
				return fmt.Errorf("%s: %w", x.opts.Target.File(), err)
			}
			x.ask(ctx, client, c) // a duplicate; any answer will do
		}
	}
	if x.inTurn && x.lease.Used { // earlier probes have taken some of the numbers
		return errUsed
	}
	if err := x.checkTurns(ctx); err != nil {
		return err
	}
	rest := service.Promptly // for the last steps of these requests
	if c := x.checked(); c.Prompt() && c.Silent() && x.judge.Late == 0 {
		rest = service.SampleEvery
	}
	if err := errors.Join(service.Pause(ctx, rest), x.findBackground(ctx)); err != nil {
		return err
	}
	if worked := x.opts.known == nil && x.stage.FollowsWork(); late && !(worked && x.judge.NoExecutions) { // else nothing is left to check
		c, err := x.newCase(ctx)
		if err != nil {
			return err
		}
		if err := errors.Join(x.checkFresh(ctx, x.clients[0], c), x.awaitEffects(ctx, 0)); err != nil {
			return fmt.Errorf("%s: %w", x.opts.Target.File(), err)
		}
	}
	// The queries that must never return a row are judged from here on. What is broken already is no schedule's doing.
	always, err := evidence.ReadAlways(ctx, x.bed.EvidenceDSN(), x.bed.Target.AlwaysQueries())
	if err != nil {
		return service.SourceError(x.opts.Target, "", err)
	}
	for _, q := range always {
		if q.Count == 0 {
			x.judge.Always = append(x.judge.Always, q.AlwaysQuery)
			continue
		}
		x.facts.Always = append(x.facts.Always, q)
	}
	if err := x.runControls(ctx); err != nil {
		return err
	}
	another, err := x.newCase(ctx)
	if err != nil {
		return err
	}
	x.stage.BeginWork(ctx)
	defer x.stage.ResumeJobs()
	err = x.stage.FindLateSteps(ctx, func() { x.ask(ctx, x.clients[0], another) })
	if x.findOtherStores(); err == nil && x.stage.FollowsWork() {
		err = x.awaitEffects(ctx, 0)
	}
	if x.bed.Attached().Jobs.ExpectFaults(); err == nil {
		x.keepCalibration()
	}
	return err
}

// listen finds out which statements the servers send without a request, and after their answers, and which stores they use. send sends one request.
func (x *system) listen(ctx context.Context, send func()) error {
	if !x.bed.Target.Idle {
		if err := x.stage.RecordBackground(ctx, listening); err != nil {
			return err
		}
	}
	if err := x.stage.FindLateSteps(ctx, send); err != nil {
		return err
	}
	x.findOtherStores()
	return nil
}

// refusedError says that a request was refused under a new key.
type refusedError struct {
	error
	status int
}

// checkAnswered checks that a request under a fresh key succeeds.
func (x *sender) checkAnswered(ctx context.Context, client *explore.Client, c explore.Case) error {
	return x.checkAnswer(x.ask(ctx, client, c))
}

func (x *sender) checkAnswer(a explore.Attempt) error {
	if err := x.bed.Guard().Check(); err != nil {
		return err
	}
	if x.bed.Target.Consumes() && a.Status != contract.StatusAcknowledged {
		return errors.New("message: a new message was not acknowledged; see the log of the consumer, and message.body")
	}
	if a.Status == 0 {
		return fmt.Errorf("request: %s %s was not answered within %v; see the server's log", a.Method, a.Path, answeredWithin)
	}
	if !contract.Success(a.Status) {
		err := fmt.Errorf("request: %s %s was answered %d %.200s, but with a new key it must succeed; check path, headers, body and auth", a.Method, a.Path, a.Shown(), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
		if field, cure := x.bed.Target.Suspect(a.Status); field != "" {
			err = fmt.Errorf("%s: %s %s was answered %d %.200s; %s",
				field, a.Method, a.Path, a.Shown(), bytes.Join(bytes.Fields(a.Answer), []byte(" ")), cure)
		}
		if a.Status/100 == 4 || x.keys.Load() > 1 {
			return refusedError{err, a.Status}
		}
		return err
	}
	return nil
}

// checkFresh checks that a request under a fresh key succeeds, and that the evidence shows one execution as soon as it is answered, or within the time
// that the target file states.
func (x *Exploration) checkFresh(ctx context.Context, client *explore.Client, c explore.Case) error {
	a := x.served(ctx, true, func() explore.Attempt { return x.ask(ctx, client, c) })
	if err := x.checkAnswer(a); err != nil || x.judge.NoExecutions {
		return err
	}
	var outcome schedule.Outcome
	var err error
	began, late, looks := time.Now(), service.Lateness(0), 0
	_, _ = tracker.End{Within: max(service.ShownWithin, 2*x.bed.Target.Effects()), Missing: func() bool { // each look asks ctx
		outcome, err = x.judge.Case(ctx, c, nil, explore.SideEffects{})
		if looks++; looks > 1 {
			late = service.Lateness(time.Since(began))
		}
		return err == nil && outcome.Executions == 0
	}}.Await(ctx)
	if err == nil && outcome.Executions > 1 {
		client := x.ops.Client(operation.WarmUp)
		client.Doubled = x.doubled
		if doubled, err := client.ExplainExtraRows(ctx, x.endpoint, c.Key); doubled || err != nil {
			x.doubled = client.Doubled
			return err
		}
	}
	source := x.bed.Target.Evidence.Sources()[0]
	switch why := x.ops.CheckLateness(late); {
	case err != nil:
		return fmt.Errorf("evidence.%s: %w", source, err)
	case outcome.Executions == 1 && why != "":
		return errors.New(why)
	case outcome.Executions == 1 && late > 0:
		x.judge.Late = service.Promptly
	case outcome.Executions != 1:
		return fmt.Errorf("evidence.%s: shows %d rows for a single %s, under %s %q, that was %s; there must be one row for each execution",
			source, outcome.Executions, x.opts.Target.Words().Request, x.opts.Target.Evidence.By, x.opts.Target.RowName(c.Key),
			contract.Answered(a.Shown()))
	case x.judge.Provider != "" && x.bed.Target.ExecutionsPerRequest(target.SourceProvider, x.endpoint) > 0 && x.opts.Target.Evidence.By != target.ByOperation && !slices.ContainsFunc(outcome.Rows, func(r schedule.Row) bool { return r.Table == "charge" }):
		return errors.New(service.NoCharge(x.opts.Target, c.Key, ""))
	}
	return nil
}
