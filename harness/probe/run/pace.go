package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// fits reports whether the scenario may be fitted. The bundled server is what the scenarios are written for, shares must
// agree on their plan, and the command of a Go test could not name the pace. That of a route measures it again.
func (o Options) fits() bool {
	ownLoad := o.Duration != 0 || o.Rate != 0
	ofGoTest := o.Again != "" && !o.Among
	return o.Scenario.Fit && o.Target.PathArgument() != "" && o.Share == nil && !ofGoTest && !ownLoad
}

// measurePace begins to measure the single requests that follow. fit ends that, and fits the scenario to them.
func (r *run) measurePace(ctx context.Context) (fit func(context.Context) error, err error) {
	meter, stop := &service.PaceMeter{}, func() error { return nil }
	if r.handsOn || r.fits() && slices.ContainsFunc(r.Scenario.Faults, fault.Spec.Sweeps) {
		stop, err = meter.CountEffects(ctx, r.bed)
	}
	r.client.OnFresh = meter.Begin
	return func(context.Context) error {
		r.client.OnFresh = nil
		pace := meter.Pace(r.bed)
		r.noteControls(pace)
		return errors.Join(stop(), r.fitScenario(pace))
	}, err
}

// fitScenario fits the scenario to the service, saves it, and adds the pace to the command that repeats the run.
func (r *run) fitScenario(measured scenarios.Pace) error {
	if !r.fits() {
		return nil
	}
	if !slices.ContainsFunc(r.Scenario.Faults, fault.Spec.Sweeps) {
		measured.Effects = 0
	}
	switch {
	case r.Pace != nil:
		r.pace = *r.Pace
	case r.Plan == "": // a command with a plan and without a pace is that of a run that was not fitted
		r.pace = r.Scenario.PaceFor(measured)
	}
	needsPace := r.pace != (scenarios.Pace{}) || !r.namesPlan() && !r.Target.Running()
	if needsPace && r.Again == "" {
		r.facts.Reproduce += " --pace " + r.pace.String()
	}
	if r.pace != (scenarios.Pace{}) {
		value := fmt.Sprintf("%s; a start took %v", r.pace, r.bed.StartTook().Round(100*time.Millisecond))
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "fitted to", Value: value})
	}
	written := r.Scenario.Workload.Phases
	r.Scenario = r.Scenario.Fitted(r.pace).AfterRestarts(r.bed.StartTook())
	if r.keepsKeys() {
		for i, ph := range written {
			r.Scenario.Workload.Phases[i].Keys = ph.Keys
		}
	}
	// With work after the answers, the faults are for the jobs too, which no phase waits for.
	if r.onEvents = r.shared && !r.ops.Traits().DefersWork && r.Scenario.FollowsEvents(); r.onEvents {
		r.Scenario = r.Scenario.OnEvents()
	}
	r.input.Spec = r.Scenario.Workload
	return r.saveScenario()
}

// keepsKeys reports whether the run sends more keys than its pace would give.
func (r *run) keepsKeys() bool {
	return r.lender != nil && r.lender.AllKeys && r.pace != (scenarios.Pace{})
}

// namesPlan reports whether the same seed and pace give the same bytes, so that a command can name their digest.
// On a shared testbed, the phases and the users may differ from those of the command.
func (r *run) namesPlan() bool {
	if r.keepsKeys() || r.follows.hasData() {
		return false
	}
	return !r.shared && !r.Target.Running() && !r.Target.UsesClock() && len(r.Target.Setup) == 0 && r.State == nil && r.Again == ""
}

// operationsBeforeFaults is how many of the first phase are sent until its faults strike at the latest. A kill by
// itself follows the first answer, since nothing keeps the later requests in progress.
func operationsBeforeFaults(s scenarios.Scenario) int {
	first := s.Workload.Phases[0]
	most := first.Keys * 2 / 3 // a third of the requests is still to come
	if len(s.Faults) == 1 && s.Faults[0].Kind == "replica-kill" {
		return min(most, first.Clients+1)
	}
	return most
}
