package stages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/workload"
	"github.com/idemstorm/idemstorm/scenarios"
)

// probe is one stage of a test. run saves in dir what the command of the same job saves.
type probe struct {
	name    string
	kind    kind
	run     func(ctx context.Context, dir string, stage *attempt) error
	spares  float64 // share of the remaining time that it must leave to later probes
	long    bool    // it begins early, so that it does not run last by itself
	likely  bool    // it will probably end the test, so no later probe begins beside it
	leftOut string  // why it is no part of this test

	coveredBy string // names a probe that does a part of its work too
}

// kind says what a probe needs, and so which others may run beside it.
type kind int

const (
	searches  kind = iota // for orders, which takes a processor for as long as there is time
	checks                // and calibrates, so that the others follow it
	crashes               // on the testbed of the search
	sendsFew              // requests at a time
	sendsLoad             // as fast as the service answers
)

func (k kind) explores() bool { return k == searches || k == crashes }

// firstProbes find the most mistakes in a second, as `make mistakes` counts them. The orders come before
// the scenarios, because their findings have the steps that conflict.
var firstProbes = []string{"check", "pair", "webhooks", "explore", "answers", "variations", "race", "crash-points"}

// firstOfConsumer take their place for a consumer. An early acknowledgement or publication shows only at a crash point.
var firstOfConsumer = []string{"check", "explore", "crash-points", "webhooks", "race"}

// plan lists the probes, the most productive first.
func (t *Test) plan() ([]probe, error) {
	general, err := scenarios.General(t.o.Target)
	if err != nil {
		return nil, err
	}
	unexplored := ""
	if t.o.Target.Running() {
		unexplored = "the service runs already; write start instead of url"
	}
	probes := slices.Concat([]probe{
		{name: "check", kind: checks, run: t.checkTarget},
		{name: "explore", kind: searches, run: t.tryOrders, leftOut: unexplored},
		{name: "crash-points", kind: crashes, run: t.tryCrashPoints, spares: 0.25, leftOut: unexplored},
	}, t.pairStages(unexplored), t.webhookStages())
	if t.o.Target.Running() || harness.CanVary(t.o.Target) {
		probes = append(probes, probe{name: "variations", kind: sendsFew, run: t.tryVariations, leftOut: unexplored, coveredBy: "in-flight"})
	}
	for n, s := range general {
		p := probe{name: s.Name, kind: kindOf(s), run: t.scenario(s, t.o.Seed+uint64(n)), long: takesLong(s, t.o.Target), coveredBy: "crash-points"}
		if why := s.CheckTarget(t.o.Target); why != nil {
			p.leftOut = why.Error()
		}
		if s.Name != "mismatch" || p.leftOut == "" || t.o.Target.ClientsChooseKeys() { // otherwise no key has two bodies
			probes = append(probes, p)
		}
	}
	first := firstProbes
	if t.o.Target.Consumes() {
		first = firstOfConsumer
	}
	slices.SortStableFunc(probes, func(a, b probe) int { return a.rankIn(first) - b.rankIn(first) })
	return probes, t.selectStages(probes[1:])
}

func (p probe) rankIn(first []string) int {
	at := slices.IndexFunc(first, func(name string) bool { return p.name == name || strings.HasPrefix(p.name, name+"-") })
	if at < 0 {
		return len(first)
	}
	return at
}

// urgency says which probe begins if there is room for one. Among equals, the order of the plan decides.
func (p probe) urgency() int {
	switch {
	case p.kind == checks, p.kind.explores():
		return 3
	case p.rankIn(firstProbes) < len(firstProbes):
		return 2
	case p.long:
		return 1
	}
	return 0
}

func kindOf(s scenarios.Scenario) kind {
	situations := slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Shape == "situations" })
	if situations || s.NeedsHold() {
		return sendsFew
	}
	return sendsLoad
}

// takesLong says whether a scenario takes several seconds, however fast the service is: it follows a clock, or holds
// requests until their claims expire.
func takesLong(s scenarios.Scenario, t target.Target) bool {
	const several = 3 * time.Second
	followsClock := slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return (ph.At + ph.For).Std() > several })
	return followsClock || s.NeedsHold() && t.StaleAfter() > several
}

// selectStages applies --only and --skip.
func (t *Test) selectStages(stages []probe) error {
	var names []string
	var last *probe
	for i := range stages {
		s := &stages[i]
		names = append(names, s.name)
		switch named := slices.Contains(t.o.Only, s.name); {
		case named && s.leftOut != "":
			return fmt.Errorf("--only %s: %s", s.name, s.leftOut)
		case slices.Contains(t.o.Skip, s.name), len(t.o.Only) > 0 && !named:
			s.leftOut = combined.Skipped
		case s.leftOut == "":
			last = s
		}
	}
	for _, name := range slices.Concat(t.o.Only, t.o.Skip) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--only, --skip: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	if last == nil {
		return errors.New("--skip: no stage is left; skip fewer")
	}
	last.spares = 0
	return nil
}
