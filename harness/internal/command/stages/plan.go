package stages

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// firstStages find the most mistakes in a second, as `make mistakes` counts them. The orders come before
// the scenarios, because their findings have the steps that conflict. fail-open leaves its testbed to the crash points.
var firstStages = []string{"check", "pair", "webhooks", "explore", "answers", "variations", "race", "compete", "fail-open", "crash-points"}

// firstOfConsumer take their place for a consumer. An early acknowledgement or publication shows only at a crash point.
var firstOfConsumer = []string{"check", "explore", "crash-points", "webhooks", "race"}

// firstOfRoute take their place if the stages of a route take turns. In this order, one testbed serves them all.
var firstOfRoute = []string{"check", "pair", "webhooks", "explore", "flow", "compete", "fail-open", "crash-points", "stalled-worker", "answers", "variations", "race"}

// firstOfShort take their place in a short test. In this order too, one testbed serves them all: no
// traffic precedes a crash point, and compete, which edits rows, comes after all stages without faults.
var firstOfShort = []string{"check", "pair", "webhooks", "explore", "flow", "crash-points", "fail-open", "stalled-worker", "variations", "answers", "race", "mismatch", "in-flight", "compete"}

// plan lists the stages of all probes, the most productive first.
func (t *Test) plan() error {
	o := t.o
	t.known = new(calibration.Collector)
	t.stages, t.shared = nil, &probe.Test{Target: t.tested(), File: o.File, BinDir: o.BinDir, Seed: o.Seed, All: o.All, Time: o.Time}
	t.shared.Short, t.shared.Competes = t.depth() == combined.Short, o.Target.Version >= 4 || o.Thorough || hasRoutes(o.Target)
	if t.route != nil {
		t.shared.File, t.shared.Route, t.shared.Competes = t.route.file, t.route.Route, true
	}
	t.shared.Thorough = o.Thorough
	if t.mayShortenSleeps() {
		t.shared.Target = target.WithPreloads(t.shared.Target)
	}
	t.shared.Scheduler = t.scheduler || slices.Contains(o.Only, probe.Timers) || slices.Contains(o.Skip, probe.Timers)
	if width(o.Target, 0) == 1 {
		t.shared.WhyNoWait = duty.OneCopy.Why()
	}
	for _, p := range probe.All {
		stages, err := p.Plan(t.shared)
		if err != nil {
			return err
		}
		t.stages = append(t.stages, stages...)
	}
	first := firstStages
	if o.Target.Consumes() {
		first = firstOfConsumer
	} else if t.shared.Short {
		first = firstOfShort
	} else if t.route != nil && t.route.alone {
		first = firstOfRoute
	}
	if likely := t.likelyStage(); likely != "" {
		first = slices.Insert(slices.Clone(first), 1, likely, probe.CrashPoints) // a crash repeats a job each time, and load only by chance
	}
	slices.SortStableFunc(t.stages, func(a, b probe.Stage) int { return rankIn(first, a) - rankIn(first, b) })
	return t.selectStages(t.stages[1:])
}

// mayShortenSleeps needs the search, which ends with the race at the real speed.
func (t *Test) mayShortenSleeps() bool {
	o := t.o
	explores := !slices.Contains(o.Skip, "explore") && (len(o.Only) == 0 || slices.Contains(o.Only, "explore"))
	return explores && !o.Thorough && o.Target.Version >= 3 && !o.Target.Running()
}

// depth is short only if the orders and the crash points are there to do the work of the longer scenarios.
func (t *Test) depth() combined.Depth {
	switch o := t.o; {
	case len(o.Only) > 0, slices.Contains(o.Skip, "explore"), slices.Contains(o.Skip, probe.CrashPoints), o.Target.Running():
		return ""
	case o.Thorough:
		return combined.Thorough
	case o.Target.Version >= 4:
		return combined.Short
	}
	return ""
}

func rankIn(first []string, s probe.Stage) int {
	at := slices.IndexFunc(first, func(name string) bool { return s.Name == name || strings.HasPrefix(s.Name, name+"-") })
	if at < 0 {
		return len(first)
	}
	return at
}

// selectStages applies --only and --skip.
func (t *Test) selectStages(stages []probe.Stage) error {
	var names []string
	var last *probe.Stage
	for i := range stages {
		s := &stages[i]
		names = append(names, s.Name)
		switch named := slices.Contains(t.o.Only, s.Name); {
		case named && s.LeftOut != "" && t.route == nil && !t.o.Target.Records() && !slices.Contains(t.o.Only, s.Follows):
			return fmt.Errorf("--only %s: %s", s.Name, s.LeftOut)
		case slices.Contains(t.o.Skip, s.Name), slices.Contains(t.o.Skip, s.Needs), len(t.o.Only) > 0 && !named:
			s.LeftOut, s.Skipped = combined.Skipped, true
		case s.LeftOut == "" && (last == nil || s.Demand != probe.Waits):
			last = s
		}
	}
	for _, name := range slices.Concat(t.o.Only, t.o.Skip) {
		if !slices.Contains(names, name) && t.route == nil { // another route has that stage
			return fmt.Errorf("--only, --skip: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	if last == nil && t.route != nil {
		return nil
	} else if last == nil {
		return errors.New("--skip: no stage is left; skip fewer")
	}
	last.Spares = 0
	return nil
}
