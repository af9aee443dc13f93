package rig

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
)

// warm sends requests to every server until its connections are open and its statements prepared, and checks that the target file is right.
func (x *Rig) warm(ctx context.Context) error {
	late, rounds, check := x.Ops.Traits().AwaitsEffects, WarmUps, x.checkFresh
	if late { // the evidence is checked when no two jobs can race, and each request leaves them more to do
		rounds, check = max(1, WarmUps/len(x.Clients)), x.checkAnswered
	}
	switch {
	case x.Resumes() && !x.Lease.Unsettled:
		rounds = 0
	case (x.Opts.explored != nil || x.IsShort()) && x.Lease.Used, x.Ops.Traits().Exclusive:
		rounds = 1
	}
	if x.followsCheck() { // each server lacks only a duplicate
		rounds = 0
	}
	// With neither evidence to check nor jobs to find, the one request of MeasureRequest is enough.
	isLazy := x.followsCheck() && x.isPrompt() && x.Judge.NoExecutions && !x.Ops.Traits().DeclaresWork && x.Ops.Traits().Exclusive
	if x.followsCheck() && !isLazy {
		if err := x.warmOnce(ctx, check, x.Clients...); err != nil {
			return err
		}
	}
	for _, client := range x.Clients {
		for range rounds {
			if err := x.warmOnce(ctx, check, client); err != nil {
				return err
			}
		}
	}
	if x.InTurn && x.Lease.Used { // earlier probes have taken some of the numbers
		return errUsed
	}
	if err := x.checkTurns(ctx); err != nil {
		return err
	}
	if err := errors.Join(wait.ForLastSteps(ctx, x.isPrompt() || x.Resumes() && x.checked().Prompt()), x.findBackground(ctx)); err != nil {
		return err
	}
	if worked := x.Opts.explored == nil && x.Jobs.ReachesJobs(); late && !(worked && x.Judge.NoExecutions) { // else nothing is left to check
		c, err := x.NewCase(ctx)
		if err != nil {
			return err
		}
		if err := errors.Join(x.checkFresh(ctx, x.Clients[0], c), x.Ops.Await(ctx, wait.Settled())); err != nil {
			return fmt.Errorf("%s: %w", x.Opts.Target.File(), err)
		}
	}
	// The queries that must never return a row are judged from here on. What is broken already is no schedule's doing.
	always, err := evidence.ReadAlways(ctx, x.Bed.EvidenceDSN(), x.Bed.Target.AlwaysQueries())
	if err != nil {
		return service.SourceError(x.Opts.Target, "", err)
	}
	for _, q := range always {
		if q.Count == 0 {
			x.Judge.Always = append(x.Judge.Always, q.AlwaysQuery)
			continue
		}
		x.Facts.Always = append(x.Facts.Always, q)
	}
	if err := x.runControls(ctx); err != nil {
		return err
	}
	if x.Lease.Unsettled || x.Lease.Struck && !x.IsShort() {
		if err := x.reviveDamaged(ctx); err != nil {
			return err
		}
	}
	err = x.MeasureRequest(ctx, isLazy)
	x.Ops.Adopt(wait.Timing{LateSteps: explore.WorksAfterAnswer(x.Stage)})
	x.Bed.Attached().Jobs.ExpectFaults()
	if err == nil {
		x.keepCalibration()
	}
	return err
}

// MeasureRequest finds out which steps the request takes, unless an earlier exploration has. With duplicates, each
// server then gets that request again.
func (x *Rig) MeasureRequest(ctx context.Context, duplicates bool) error {
	if x.Resumes() {
		explore.Adopt(x.Stage, x.Opts.explored.Stage, explore.OfRequest)
		x.FindOtherStores()
		return nil
	}
	another, err := x.NewCase(ctx)
	if err != nil {
		return err
	}
	x.Stage.PauseJobs(ctx)
	defer x.Stage.ResumeJobs()
	err = x.Stage.FindLateSteps(ctx, func() { x.Ask(ctx, x.Clients[0], another) })
	if duplicates {
		x.repeatAt(ctx, another, x.Clients)
	}
	x.FindOtherStores()
	if err == nil {
		_, err = x.Ops.End(ctx, operation.WarmUp, operation.Sent{})
	}
	return err
}

// followsCheck reports whether the check of a short test has just sent the same request to each server.
func (x *Rig) followsCheck() bool {
	return x.IsShort() && x.Lease.Used && !x.Lease.Struck && x.Opts.explored == nil && !x.HasAmounts()
}

// warmOnce checks one request under a new key with the first of some clients, and sends its duplicate with each.
func (x *Rig) warmOnce(
	ctx context.Context, check func(context.Context, *explore.Client, explore.Case) error, clients ...*explore.Client,
) error {
	client := clients[0]
	c, err := x.NewCase(ctx)
	if err != nil {
		return err
	}
	failed := check(ctx, client, c)
	if failed != nil {
		recovered, err := x.Verifier.Recover(ctx, x.Plain(client, nil))
		if err != nil {
			return err
		}
		taken := errors.As(failed, new(refusedError)) && !x.InTurn && !x.Ops.Traits().Exclusive // such as a seat, by the request before
		if taken {
			x.InTurn, x.alike = true, false
		}
		if recovered || taken {
			if c, err = x.NewCase(ctx); err != nil {
				return err
			}
			failed = check(ctx, client, c)
		}
		if refused, is := errors.AsType[refusedError](failed); is && taken && !x.Lease.Used && renew.MayHelp(x.Bed.Target, refused.status) {
			x.NoteRanOut(renew.Refuses)
		}
	}
	if failed != nil {
		return fmt.Errorf("%s: %w", x.Opts.Target.File(), failed)
	}
	x.repeatAt(ctx, c, clients)
	return nil
}

func (x *sender) repeatAt(ctx context.Context, c explore.Case, clients []*explore.Client) {
	for _, client := range clients {
		x.Ask(ctx, client, c) // any answer will do
	}
}

// Listen finds out which statements the servers send without a request, and after their answers, and which stores they use. send sends one request.
func (x *system) Listen(ctx context.Context, send func()) error {
	if !x.Bed.Target.Idle {
		if err := x.Stage.RecordBackground(ctx, listening); err != nil {
			return err
		}
	}
	if err := x.Stage.FindLateSteps(ctx, send); err != nil {
		return err
	}
	x.FindOtherStores()
	return nil
}

// refusedError says that a request was refused under a new key.
type refusedError struct {
	error
	status int
}

// checkAnswered checks that a request under a fresh key succeeds.
func (x *sender) checkAnswered(ctx context.Context, client *explore.Client, c explore.Case) error {
	return x.checkAnswer(x.askFresh(ctx, client, c))
}

func (x *sender) checkAnswer(a explore.Attempt) error {
	if err := x.Bed.Guard().Check(); err != nil {
		return err
	}
	if x.Bed.Target.Consumes() && a.Status != contract.StatusAcknowledged {
		return errors.New("message: a new message was not acknowledged; see the log of the consumer, and message.body")
	}
	if a.Status == 0 {
		return fmt.Errorf("request: %s %s was not answered within %v; see the server's log", a.Method, a.Path, service.AskWithin)
	}
	if !contract.Success(a.Status) {
		err := fmt.Errorf("request: %s %s was answered %d %.200s, but with a new key it must succeed; check path, headers, body and auth", a.Method, a.Path, a.Shown(), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
		if field, cure := x.Bed.Target.Suspect(a.Status); field != "" {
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
func (x *Rig) checkFresh(ctx context.Context, client *explore.Client, c explore.Case) error {
	a := x.askFresh(ctx, client, c)
	_, err := x.Ops.End(ctx, operation.WarmUp, operation.Sent{Executed: x.IsSuccess(a)})
	x.Ops.Await(ctx, wait.Queues())
	if err := cmp.Or(x.checkAnswer(a), err); err != nil || x.Judge.NoExecutions {
		return err
	}
	var outcome schedule.Outcome
	began, late, looks := time.Now(), service.Lateness(0), 0
	x.Ops.Await(ctx, wait.Evidence(func() bool {
		outcome, err = x.Judge.Case(ctx, c, nil, explore.SideEffects{})
		if looks > 0 {
			late = service.Lateness(time.Since(began))
		}
		looks++
		return err == nil && outcome.Executions == 0
	}))
	if err == nil && outcome.Executions > 1 {
		client := x.Ops.Client(operation.WarmUp)
		client.Doubled = x.doubled
		if doubled, err := client.ExplainExtraRows(ctx, x.Endpoint, c.Key); doubled || err != nil {
			x.doubled = client.Doubled
			return err
		}
	}
	source := x.Bed.Target.Evidence.Sources()[0]
	switch why := operation.CheckLateness(x.Ops, late); {
	case err != nil:
		return fmt.Errorf("evidence.%s: %w", source, err)
	case outcome.Executions == 1 && why != "":
		return errors.New(why)
	case outcome.Executions == 1 && late > 0:
		x.noteLate()
	case outcome.Executions != 1:
		return fmt.Errorf("evidence.%s: shows %d rows for a single %s, under %s %q, that was %s; there must be one row for each execution",
			source, outcome.Executions, x.Opts.Target.Words().Request, x.Opts.Target.Evidence.By, x.Opts.Target.RowName(c.Key),
			contract.Answered(a.Shown()))
	case x.Judge.Provider != "" && x.Bed.Target.ExecutionsPerRequest(target.SourceProvider, x.Endpoint) > 0 && x.Opts.Target.Evidence.By != target.ByOperation && !slices.ContainsFunc(outcome.Rows, func(r schedule.Row) bool { return r.Table == "charge" }):
		return errors.New(service.NoCharge(x.Opts.Target, c.Key, ""))
	}
	return nil
}
