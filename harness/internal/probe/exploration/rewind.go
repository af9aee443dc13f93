package exploration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// rewinding is the state of an exploration whose operations all begin at a checkpoint. A process remembers what a rewind
// has taken back, so a finding counts only if new processes show it too.
type rewinding struct {
	restartNext bool     // the next operation gets new processes
	restartEach bool     // so does each schedule or crash point
	proved      []string // checks that have failed on new processes
	unproved    []string // checks that have failed only on used ones
}

func (x *system) rewinds() bool { return rewinder.WayOf(x.bed).Rewinds }

// chooseWay finds out how the next operation is made, unless the check of a test has.
func (x *Exploration) chooseWay(ctx context.Context) error {
	if len(x.opts.Together) > 0 { // they have a checkpoint of their own, after their setup
		return x.takeOver(ctx)
	}
	defer func() { rewinder.Of(x.bed).Killed = x.forget }()
	if err := renew.Choose(ctx, x.bed, renew.Options{}); !errors.Is(err, renew.ErrRefused) { // warm explains that
		return err
	}
	return nil
}

// rewind ends the last operation, and goes back to the checkpoint.
func (x *Exploration) rewind(ctx context.Context) error {
	way := rewinder.WayOf(x.bed)
	if !way.Rewinds {
		return nil
	}
	if x.stage == nil || x.keys.Load() == 0 { // another probe may have left work
		x.bed.AwaitConsumers(ctx)
	} else if x.awaited.Load() != x.keys.Load() {
		if err := x.awaitEffects(ctx, 0); err != nil {
			return err
		}
	}
	way.Restarts, x.restartNext = way.Restarts || x.restartNext, false
	if way.Restarts {
		for _, client := range x.clients {
			client.Close()
		}
	}
	return rewinder.Of(x.bed).Rewind(ctx, way)
}

// checkStillWorks is the control that shows the request to do its work from the checkpoint. After a fault it may need
// some tries, and then new processes.
func (x *Exploration) checkStillWorks(ctx context.Context, client *explore.Client, tries int) error {
	var a explore.Attempt
	for try := range tries + 1 {
		x.restartNext = try == tries
		if err := x.restartExited(ctx); err != nil {
			return err
		}
		c, err := x.newCase(ctx)
		if err != nil && (try == tries || ctx.Err() != nil) {
			return err
		} else if err != nil { // its setup has met a broken connection
			continue
		}
		a = x.served(ctx, true, func() explore.Attempt { return x.ask(ctx, client, c) })
		if err := x.awaitEffects(ctx, 0); err != nil {
			return err
		}
		if !contract.Success(a.Status) {
			continue
		}
		lacks := x.observer.Lacks(ctx, 1)
		if lacks {
			x.awaitRest(ctx, func() bool { lacks = x.observer.Lacks(ctx, 1); return lacks })
		}
		if !lacks {
			return nil
		}
	}
	return fmt.Errorf("the %s no longer does its work, although it has the same data and new processes: it was %s %.200s. "+
		"If a token or a signature has expired, test with a new one, or let an earlier --curl line log in",
		x.bed.Target.Words().Request, contract.Answered(a.Shown()), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
}

// checkRestart fails if a start removes the work of a request. Then new processes cannot show anything.
func (x *Exploration) checkRestart(ctx context.Context) error {
	if err := x.checkStillWorks(ctx, x.retryClient(), warmUps); err != nil || x.startChecked {
		return err
	}
	x.startChecked = true
	defer x.clients[0].Close()
	return x.ops.CheckRestart(ctx, x.observer.Model().LastingTables())
}

// needsProof lists the failed checks that new processes have not shown yet.
func (x *Exploration) needsProof(violated []schedule.Violation) (checks []string) {
	for _, v := range violated {
		if x.rewinds() && !slices.Contains(x.proved, v.Invariant) {
			checks = schedule.AddNew(checks, v.Invariant)
		}
	}
	return checks
}

// noteProved takes the violations of new processes.
func (x *rewinding) noteProved(violated []schedule.Violation) {
	for _, v := range violated {
		x.proved = schedule.AddNew(x.proved, v.Invariant)
	}
	x.unproved = slices.DeleteFunc(x.unproved, func(check string) bool { return slices.Contains(x.proved, check) })
}

// proveSearch ends a search with a control, and plays its counterexample on new processes. It takes back a finding
// that does not come again.
func (x *Exploration) proveSearch(ctx context.Context, s explore.Scenario, r *schedule.Result) error {
	var all []schedule.Violation
	for _, c := range r.Outcomes {
		all = append(all, c.Outcome.Violated...)
	}
	if r.Schedule == nil || len(x.needsProof(all)) == 0 {
		if ctx.Err() != nil { // the result says that it was cut short
			return nil
		}
		return x.checkStillWorks(ctx, x.retryClient(), warmUps)
	}
	x.unproved = schedule.AddNew(x.unproved, x.needsProof(all)...)
	err := x.checkRestart(ctx)
	again := errors.Is(err, target.ErrMisfit) // no start is possible, and the control has shown no memory
	if err == nil {
		again, err = x.failsOnNewProcesses(ctx, s, r.Schedule)
	}
	if again {
		x.noteProved(all)
		return err
	}
	r.Violating, r.First, r.Schedule = 0, 0, nil
	for i := range r.Outcomes {
		r.Outcomes[i].Outcome.Violated = nil
	}
	return err
}

func (x *Exploration) failsOnNewProcesses(ctx context.Context, s explore.Scenario, found *schedule.Schedule) (bool, error) {
	x.restartEach = true
	defer func() { x.restartEach = false }()
	if found.Outcome.Breaks("recovers") { // its key needs the whole time again
		x.stuck.Store(false)
	}
	same := func(o schedule.Outcome) bool {
		return slices.ContainsFunc(found.Outcome.Violated, func(v schedule.Violation) bool { return o.Breaks(v.Invariant) })
	}
	if again, err := explore.Replay(ctx, x.System(s), found); err == nil && same(again.Outcome) {
		return true, nil
	}
	// A new process may take further steps, such as to fill a cache. The first equal finding ends the search around.
	judge := s.Judge
	s.Confirm, s.Judge = nil, func(ctx context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		outcome, err := judge(ctx, c, plays)
		if err == nil && same(outcome) {
			err = errProved
		}
		outcome.Violated = nil
		return outcome, err
	}
	reduce, _ := x.Reducible()
	around := explore.Options{Preemptions: max(1, found.Preemptions), Reduce: reduce, Symmetry: true, Classes: s.Classes()}
	if _, err := explore.Search(ctx, x.System(s), around); !errors.Is(err, errProved) {
		return false, err
	}
	return true, nil
}

var errProved = errors.New("new processes show the finding")

// provePoint reports whether a crash point must run once more, on new processes.
func (x *Exploration) provePoint(ctx context.Context, violated []schedule.Violation) (repeat bool, _ error) {
	if !x.rewinds() { // then several may be judged at a time
		return false, nil
	}
	onNew, checks := x.restartEach || rewinder.WayOf(x.bed).Restarts, x.needsProof(violated)
	if x.restartEach = len(checks) > 0 && !onNew; len(checks) == 0 {
		return false, nil
	}
	x.unproved = schedule.AddNew(x.unproved, checks...)
	err := x.checkStillWorks(ctx, x.retryClient(), warmUps)
	if err == nil && onNew {
		x.noteProved(violated)
	}
	return !onNew, err
}

// askAboutUnproved keeps a result from passing whose finding was taken back.
func (x *rewinding) askAboutUnproved() []verdict.Question {
	if len(x.unproved) == 0 {
		return nil
	}
	checks := strings.Join(x.unproved, ", ")
	return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: checks + " failed after the data were put back, " +
		"but new processes did not confirm that. If the service keeps a cache in memory, write rewind: processes"}}
}
