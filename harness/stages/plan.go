package stages

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
)

// order has the stages of each tier. They find the most mistakes first, and one testbed can serve them all: no traffic
// precedes a stage that compares steps with the controls. A stage that is not listed comes last.
var order = map[combined.Tier][]string{
	combined.Duplicates: {"check", "pair", "webhooks", probe.Explore, probe.Flow},
	combined.Failures:   {probe.CrashPoints},
	combined.Pairs:      {probe.Compete},
	combined.Rest: {
		combined.AllOrders, "fail-open", combined.Kills, "stalled-worker",
		probe.Variations, "answers", "race", "mismatch", "in-flight", combined.AllPairs,
	},
}

func tierOf(s probe.Stage) combined.Tier {
	for tier, names := range order {
		if rankIn(names, s) < len(names) {
			return tier
		}
	}
	return combined.Rest
}

func byOrder(a, b probe.Stage) int {
	tier := tierOf(a)
	return cmp.Or(cmp.Compare(tier, tierOf(b)), rankIn(order[tier], a)-rankIn(order[tier], b))
}

// plan has the stages for one version of a target file, and what they have found out.
type plan struct {
	stages   []probe.Stage
	shared   *probe.Test // what the stages share
	known    calibration.Collector
	finished finished // under earlier plans
}

// newPlan lists the stages of all probes, the most productive first. route is nil unless the test has several.
// scheduler says that the project shows one. With an error, the plan is incomplete.
func newPlan(o Options, route *routeFile, scheduler bool) (*plan, error) {
	p := &plan{shared: sharedBy(o, route, scheduler)}
	for _, one := range probe.All {
		stages, err := one.Plan(p.shared)
		if err != nil {
			return p, err
		}
		p.stages = append(p.stages, stages...)
	}
	slices.SortStableFunc(p.stages, byOrder)
	return p, selectStages(o, p.stages[1:], route != nil)
}

// sharedBy is what the probes need to plan their stages.
func sharedBy(o Options, route *routeFile, scheduler bool) *probe.Test {
	s := &probe.Test{Target: target.WithTwins(o.Target), File: o.File, BinDir: o.BinDir, Seed: o.Seed, All: o.All, Time: o.Time}
	s.Short, s.Thorough = o.depth() == combined.Short, o.Thorough
	s.KeepsContract = o.explains
	if route != nil {
		s.File, s.Route = route.file, route.Route
		s.Seed += uint64(crc32.ChecksumIEEE([]byte(route.Title))) << 8 // a process may remember the keys of another route
	}
	if o.mayShortenSleeps() {
		s.Target = target.WithPreloads(s.Target)
	}
	s.NamesScheduler = scheduler
	s.Scheduler = scheduler || slices.Contains(o.Only, probe.Timers) || slices.Contains(o.Skip, probe.Timers)
	if isExclusive(o.Target) {
		s.WhyNoWait = duty.OneCopy.Why()
	}
	return s
}

// explores reports whether a stage that holds the steps of the service is a part of the test.
func (p *plan) explores() bool {
	return slices.ContainsFunc(p.stages, func(s probe.Stage) bool { return s.Demand.Explores() && s.LeftOut == "" })
}

func rankIn(first []string, s probe.Stage) int {
	at := slices.IndexFunc(first, func(name string) bool { return s.Name == name || strings.HasPrefix(s.Name, name+"-") })
	if at < 0 {
		return len(first)
	}
	return at
}

// selectStages applies --only and --skip to a route.
func selectStages(o Options, stages []probe.Stage, isOneOfSeveral bool) error {
	var names []string
	var last *probe.Stage
	for i := range stages {
		s := &stages[i]
		names = append(names, s.Name)
		switch named := slices.Contains(o.Only, s.Name); {
		case named && s.LeftOut != "" && !isOneOfSeveral && !o.Target.Records() && !slices.Contains(o.Only, s.Follows):
			return fmt.Errorf("--only %s: %s", s.Name, s.LeftOut)
		case slices.Contains(o.Skip, s.Name), slices.Contains(o.Skip, s.Needs), len(o.Only) > 0 && !named:
			s.LeftOut, s.Skipped = combined.Skipped, true
		case s.LeftOut == "" && (last == nil || s.Demand != probe.Waits):
			last = s
		}
	}
	for _, name := range slices.Concat(o.Only, o.Skip) {
		if !slices.Contains(names, name) && !isOneOfSeveral { // another route has that stage
			return fmt.Errorf("--only, --skip: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	if last == nil && isOneOfSeveral {
		return nil
	} else if last == nil {
		return errors.New("--skip: no stage is left; skip fewer")
	}
	last.Spares = 0
	return nil
}

// indexOf finds a stage that is a part of the test; -1 for none.
func (p *plan) indexOf(name string) int {
	return slices.IndexFunc(p.stages, func(s probe.Stage) bool { return s.Name == name && s.LeftOut == "" })
}

// Two passes over a route are no tiers of their own.
const (
	checkAlone combined.Tier = 0
	// lastWaits fetches the results of stages that have waited beside the loop.
	lastWaits = combined.Rest + 1
)
