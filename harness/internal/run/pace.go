package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/fault"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/scenarios"
)

// paceMeter measures the single requests that a run sends anyway before its traffic.
type paceMeter struct {
	effects func() int // so far
	stop    func() error

	mu   sync.Mutex
	pace scenarios.Pace
}

// begin implements service.Client.OnFresh. The fastest request counts: the first ones load code and fill caches.
func (m *paceMeter) begin() (succeeded func()) {
	began, before := time.Now(), m.effects()
	return func() {
		took, effects := time.Since(began), m.effects()-before
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.pace.Request == 0 || took < m.pace.Request {
			m.pace.Request = took
		}
		m.pace.Effects = max(m.pace.Effects, effects)
	}
}

// fits reports whether the scenario may be fitted. The bundled server is what the scenarios are written for, shares must
// agree on their plan, and the command of a Go test could not name the pace.
func (o Options) fits() bool {
	ownLoad := o.Duration != 0 || o.Rate != 0
	return o.Scenario.Fit && o.Target.PathArgument() != "" && o.Share == nil && o.Again == "" && !ownLoad
}

// measurePace begins to measure.
func (r *run) measurePace(ctx context.Context) (err error) {
	if !r.fits() {
		return nil
	}
	r.meter = &paceMeter{effects: func() int { return 0 }, stop: func() error { return nil }}
	if slices.ContainsFunc(r.Scenario.Faults, fault.Spec.Sweeps) {
		r.meter.effects, r.meter.stop, err = fault.CountEffects(ctx, r.bed.FaultSystem())
	}
	r.client.OnFresh = r.meter.begin
	return err
}

// fitScenario fits the scenario to the service, saves it, and adds the pace to the command that repeats the run.
func (r *run) fitScenario(context.Context) error {
	if r.meter == nil {
		return nil
	}
	r.client.OnFresh = nil
	measured := r.meter.pace
	measured.Setup = r.bed.SetupTook()
	switch {
	case r.Pace != nil:
		r.pace = *r.Pace
	case r.Plan == "": // a command with a plan and without a pace is that of a run that was not fitted
		r.pace = measured.Rounded()
	}
	if r.pace != (scenarios.Pace{}) || !r.namesPlan() && !r.Target.Running() {
		r.facts.Reproduce += " --pace " + r.pace.String()
	}
	if r.pace != (scenarios.Pace{}) {
		value := fmt.Sprintf("%s; a start took %v", r.pace, r.bed.StartTook().Round(100*time.Millisecond))
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "fitted to", Value: value})
	}
	r.Scenario = r.Scenario.Fitted(r.pace).AfterRestarts(r.bed.StartTook())
	r.input.Spec = r.Scenario.Workload
	return errors.Join(r.meter.stop(), r.saveScenario())
}

// namesPlan reports whether the same seed and pace give the same bytes, so that a command can name their digest.
func (o Options) namesPlan() bool {
	return !o.Target.Running() && !o.Target.UsesClock() && len(o.Target.Setup) == 0 && o.Again == ""
}
