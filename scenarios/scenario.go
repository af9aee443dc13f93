// Package scenarios (not for import) holds the built-in scenarios and the loader of scenario files.
//
// It is the first stage of a run. A scenario is composed of the later stages' own specs, and all of it is checked when it is loaded: an error names the
// file, the line and what was expected.
package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// Scenario is one scenario file.
type Scenario struct {
	Version int      `yaml:"version,omitempty"` // of the file's form; left out, it is 1
	Name    string   `yaml:"name"`
	Summary string   `yaml:"summary"` // one sentence: what it does
	Catches string   `yaml:"catches"` // what kind of fault it would find
	Suites  []string `yaml:"suites"`  // the suites that it belongs to

	Fit bool `yaml:"fit,omitempty"` // fit keys, clients, rates and times to a slow service

	Subject    target.Settings  `yaml:"subject"`
	Workload   workload.Spec    `yaml:"workload"`
	Faults     []fault.Spec     `yaml:"faults"`
	Settle     Settle           `yaml:"settle"`
	MaxLate    time.Duration    `yaml:"max_late"`   // p99 of an open loop's lateness past which latencies are doubtful and no latency limit passes; default 50ms
	Invariants []string         `yaml:"invariants"` // those that it claims to judge: too little data for one is inconclusive
	Gates      []invariant.Gate `yaml:"gates"`

	MaxErrors *float64 `yaml:"max_errors,omitempty"` // share of the undisturbed requests that may get a 5xx, a 429 or no answer: 0.01 is 1 %

	StopAtGate bool `yaml:"stop_at_gate,omitempty"` // send no more requests once a gate or max_errors can no longer pass

	builtIn bool // the names in its mixes are those of the bundled server, and never those of a user
}

// Version is the newest form of scenario files that this program reads.
const Version = 1

// Settle is the patience of the client that, when traffic and faults are over, asks every open key for its final answer.
type Settle struct {
	Within time.Duration `yaml:"within"` // bound on a key's recovery after the last fault healed; default 15s
	Every  time.Duration `yaml:"every"`  // wait between two asks; default 200ms
}

const (
	defaultWithin = 15 * time.Second
	defaultEvery  = 200 * time.Millisecond
)

var nameForm = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)

// Validate refuses a scenario that cannot be run or judged. The error begins with the path of the field, such as "faults[0].at".
func (s Scenario) Validate() error {
	switch {
	case !nameForm.MatchString(s.Name):
		return fmt.Errorf("name: %q is not lower-case letters, digits and hyphens, at most 64", s.Name)
	case s.Summary == "":
		return errors.New("summary: it is missing; one sentence says what the scenario does")
	case s.Settle.Within < 0:
		return fmt.Errorf("settle.within: %v is negative", s.Settle.Within)
	case s.Settle.Every < 0:
		return fmt.Errorf("settle.every: %v is negative", s.Settle.Every)
	case s.MaxLate < 0:
		return fmt.Errorf("max_late: %v is negative", s.MaxLate)
	case s.MaxErrors != nil && !(*s.MaxErrors >= 0 && *s.MaxErrors <= 1): // true for NaN too
		return fmt.Errorf("max_errors: %g is not between 0 and 1; write 0.01 for 1 %%", *s.MaxErrors)
	case len(s.Invariants) == 0:
		return errors.New("invariants: none is named; a scenario says what it judges")
	}
	if err := s.Subject.Validate(); err != nil {
		return err
	}
	if err := s.Workload.Validate(); err != nil {
		return fmt.Errorf("workload.%w", err)
	}
	if err := fault.ValidateAll(s.Faults); err != nil {
		return err
	}
	if err := s.validateLoss(); err != nil {
		return err
	}
	for i, f := range s.Faults {
		if f.Phase != "" && s.Workload.Starts()[f.Phase] == 0 {
			return fmt.Errorf("faults[%d].phase: %q is no phase with a start; name one that has at", i, f.Phase)
		}
		if f.Replica > s.Subject.WithDefaults().Replicas {
			return fmt.Errorf("faults[%d].replica: %d, but there are %d replicas", i, f.Replica, s.Subject.WithDefaults().Replicas)
		}
	}
	for i, id := range s.Invariants {
		if !invariant.Known(id) {
			return fmt.Errorf("invariants[%d]: %q is none of %v", i, id, invariant.IDs())
		}
	}
	for i, g := range s.Gates {
		if err := g.Validate(); err != nil {
			return fmt.Errorf("gates[%d].%w", i, err)
		}
	}
	return nil
}

// NeedsHold says whether requests are held at their statements.
func (s Scenario) NeedsHold() bool {
	return slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Shape == "held" || ph.Shape == "stalled" })
}
