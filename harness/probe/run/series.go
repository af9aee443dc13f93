package run

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Series runs scenarios one after another. If all work of the service ends with its answers, one that has passed without
// faults leaves its testbed and its controls to the next. Otherwise each control takes seconds, and only they are left.
type Series struct {
	Postgres *testbed.Postgres

	pool   *pool.Pool
	left   *handover                  // nil if there is nothing to take
	raises map[string][]capture.Scale // by load, once it has run out; empty if none has helped
}

// handover is what scenarios leave to the next.
type handover struct {
	first *run // which has sent the controls
	known calibration.Calibration
	lags  bool // work follows the answers

	// The following are of the testbed, if that is left too.
	names      []string // of the scenarios that have used it
	executions float64  // that they may have taken from a stock
	filled     []string // the stocks that they have raised
}

// hasData reports whether the testbed is left too.
func (h *handover) hasData() bool { return h != nil && len(h.names) > 0 }

// errNeedsOwn ends a scenario that cannot be judged after the traffic of others.
var errNeedsOwn = errors.New("the scenario needs a testbed of its own")

// Run is the function Run. isLast says that no later scenario goes to the same routes.
func (s *Series) Run(ctx context.Context, o Options, isLast bool) (verdict.Run, error) {
	prepared, err := o.prepare()
	if err != nil {
		return verdict.Run{}, err
	}
	o.handsOn = !isLast && prepared.mayShare() && !disturbs(prepared.Scenario) && !o.HasFailed
	load := fmt.Sprint(o.Target.Digest(), o.Routes)
	raises, hasTried := s.raises[load]
	o.raises = raises
	judged, r, err := s.follow(ctx, o, s.left.suits(prepared), !hasTried)
	if hasTried || !r.mayRaise(judged.Verdict) || err != nil || ctx.Err() != nil {
		return judged, err
	}
	if s.raises == nil {
		s.raises = map[string][]capture.Scale{}
	}
	s.raises[load], o.raises = r.sums, r.sums
	if judged, r, err = s.runNew(ctx, o); err == nil && r != nil && !r.hasRunOut || ctx.Err() != nil {
		return judged, err
	}
	s.raises[load], o.raises = nil, nil // the result must be about the user's own data
	judged, _, err = s.runNew(ctx, o)
	return judged, err
}

// mayRaise reports whether a run has run out of a sum, and has found nothing.
func (r *run) mayRaise(v verdict.Verdict) bool {
	return r != nil && len(r.sums) > 0 && v.Exit() != verdict.ExitViolated
}

// follow runs a scenario with what earlier ones have left if that suits it, and otherwise by itself.
func (s *Series) follow(ctx context.Context, o Options, suits, mayRaise bool) (verdict.Run, *run, error) {
	if !suits {
		return s.runNew(ctx, o)
	}
	follower := o
	follower.follows, follower.handsOn = s.left, o.handsOn && s.left.hasData()
	judged, r, err := s.play(ctx, follower)
	stands := !errors.Is(err, errNeedsOwn)
	if r != nil && r.follows.hasData() {
		stands = !r.needsOwn(judged.Verdict, err) || err == nil && mayRaise && r.mayRaise(judged.Verdict)
	}
	if stands || ctx.Err() != nil {
		return judged, r, err
	}
	again, r, err := s.runNew(ctx, o)
	return doubted(again, judged.Verdict), r, err
}

// doubted keeps a repetition from passing after a failure, which may have been a rare race.
func doubted(again verdict.Run, first verdict.Verdict) verdict.Run {
	if at := slices.IndexFunc(first.Findings, verdict.Finding.Fails); at >= 0 && again.Verdict.Exit() == verdict.ExitHeld {
		doubt := first.Findings[at].Invariant + " failed after the traffic of earlier scenarios, and passed on new data. Run this scenario again"
		again.Doubts, again.Verdict.Doubts = append(again.Doubts, doubt), append(again.Verdict.Doubts, doubt)
	}
	return again
}

// Close stops a testbed that no scenario has taken.
func (s *Series) Close(ctx context.Context) error {
	if s.left = nil; s.pool == nil {
		return nil
	}
	return s.pool.Empty(ctx)
}

func (s *Series) runNew(ctx context.Context, o Options) (verdict.Run, *run, error) {
	if err := s.Close(ctx); err != nil {
		return verdict.Run{}, nil, err
	}
	s.pool = pool.One(s.Postgres).For(o.State)
	return s.play(ctx, o)
}

func (s *Series) play(ctx context.Context, o Options) (verdict.Run, *run, error) {
	judged, r, err := lend(ctx, Lender{Pool: s.pool}, o)
	switch s.left = nil; {
	case err != nil || r == nil || r.leaves == nil:
	case r.handsOn:
		next := *r.leaves
		next.names, next.executions, next.filled = append(slices.Clip(next.names), r.Scenario.Name), r.mostExecutions(), r.filled
		s.left = &next
	case r.leaves.lags:
		s.left = r.leaves
	}
	return judged, r, err
}

// mayShare reports whether the harness has chosen the load, and owns all that the service uses.
func (o Options) mayShare() bool {
	t := o.Target
	isChosen := o.Spread && o.fits() && o.Pace == nil && o.Plan == "" && o.Send == nil && !o.Scenario.NeedsHold()
	return isChosen && pool.Applies(t) && !t.HasRunningStore() && len(t.Seed.Command) == 0 && CanShare(o.Scenario.Faults)
}

// suits reports whether a scenario would open the same testbed, and send no other controls.
func (h *handover) suits(o Options) bool {
	if h == nil || !o.mayShare() || h.hasData() && o.asksForRefusals() {
		return false
	}
	first := h.first
	parts := func(t target.Target) target.Settings {
		s := t.Settings()
		return target.Settings{Replicas: t.Start.Replicas, Standby: s.Standby, Redis: s.Redis, PgBouncer: s.PgBouncer, TTL: s.TTL}
	}
	keyed := func(o Options) (names []string) {
		for _, a := range slices.DeleteFunc(o.furtherRequests(), func(a controls.Asked) bool { return a.Endpoint.NoKey }) {
			names = append(names, fmt.Sprint(a.Endpoint.Name(), " ", a.Kind))
		}
		return slices.Sorted(slices.Values(names))
	}
	isSame := o.State == first.State && o.Target.Digest() == first.Target.Digest() && reflect.DeepEqual(parts(o.Target), parts(first.Target))
	hasControls := slices.Equal(keyed(o), keyed(first.Options)) && (first.judgesKeyless() || !o.judgesKeyless())
	return isSame && hasControls && testbed.CanStrike(first.bed, o.Scenario.Faults)
}

func (o Options) asksForRefusals() bool {
	return slices.ContainsFunc(o.Scenario.Workload.Phases, func(ph workload.Phase) bool { return ph.Refused > 0 }) &&
		slices.ContainsFunc(o.Target.AllEndpoints(), func(e target.Endpoint) bool { return e.Has(target.Refused) })
}

// needsOwn reports whether earlier traffic may explain a result. It cannot explain what one key has got. Faults often
// bring a question that new data would bring too.
func (r *run) needsOwn(v verdict.Verdict, failed error) bool {
	namesKey := func(f verdict.Finding) bool {
		return f.Fails() && slices.ContainsFunc(f.Violations, func(one verdict.Violation) bool { return one.Key != "" })
	}
	switch exit := v.Exit(); {
	case exit == verdict.ExitViolated:
		return !slices.ContainsFunc(v.Findings, namesKey)
	case failed != nil, r.wasRefused: // a limit may have kept requests from their race or fault
		return true
	case exit == verdict.ExitInconclusive:
		return len(r.Scenario.Faults) == 0 || r.mayRunOut || r.ops.Limited() != nil
	}
	return false
}

// noteControls keeps them for the next scenario.
func (r *run) noteControls(pace scenarios.Pace) {
	if !r.handsOn {
		return
	}
	check := &calibration.Check{Controls: r.controls.Set(), Meanings: r.contract.Meanings, Pace: pace, Doubled: r.client.Doubled}
	r.leaves = &handover{first: r, lags: r.ops.Traits().Lags, known: calibration.Calibration{Check: check, Waits: r.ops.Waits()}}
	r.handsOn = check.Controls.Prompt() && !r.ops.Traits().DefersWork && !r.ops.Traits().HasBackgroundWork
}

// warmUp takes the place of the controls.
func (r *run) warmUp(ctx context.Context) error {
	if r.follows.hasData() {
		return r.checkStillServes(ctx)
	}
	r.Target = r.ops.Waits().Complete(r.Target)
	if len(r.follows.first.filled) > 0 {
		_ = r.fillFirst(ctx) // the next request has its error
	}
	if err := errors.Join(r.client.CheckTarget(ctx), r.checkStillServes(ctx)); err != nil {
		return errors.Join(errNeedsOwn, err)
	}
	r.settle(ctx)
	return nil
}

// checkStillServes ends the scenario if a route does not work. Earlier scenarios may have used something up.
func (r *run) checkStillServes(ctx context.Context) error {
	for _, name := range r.Scenario.Routes() {
		e, _ := r.Target.Endpoint(name)
		if why, err := r.checkRoute(ctx, e); why != "" || err != nil {
			return errors.Join(errNeedsOwn, err)
		}
	}
	return nil
}
