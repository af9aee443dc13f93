package probe

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// Probe answers one question about a service.
type Probe struct {
	// Kind is that of its results. A saved stage finds its probe by it.
	Kind combined.Kind
	// Plan lists its stages for a test. It starts nothing.
	Plan func(*Test) ([]Stage, error)
	// Judge gives a saved stage the result of the facts in its folder. It starts nothing, and writes nothing.
	Judge func(s *combined.Stage, dir string, a Answers) error
}

// Stage is one part of a test, as a probe has planned it.
type Stage struct {
	Name   string
	Demand Demand
	Run    Run

	LeftOut   string  // why it is no part of this test
	Skipped   bool    // the user has left it out
	Spares    float64 // share of the remaining time that it must leave to later stages
	CoveredBy string  // names a stage that does a part of its work too
	Needs     string  // names a stage that works in the same way, so that skipping that one skips this one too

	// Follows names a stage whose result it needs. If it is left out, Joins then says whether it runs after all.
	Follows string
	Joins   func(calibration.Calibration) bool

	// Ready is for a stage whose work is done for all routes together. See HasResult. It may be nil.
	Ready func() bool
}

// HasResult reports whether the work of the stage is done, so that Run only fetches its result.
func (s Stage) HasResult() bool { return s.Ready != nil && s.Ready() }

// Run borrows a testbed from the pool of the test, and saves its facts in the folder of the turn. The outcome counts
// also with an error.
type Run func(context.Context, Turn) (Outcome, error)

// Demand says what a stage needs.
type Demand int

// The demands of stages.
const (
	SendsFew  Demand = iota // requests at a time
	SendsLoad               // as fast as the service answers
	Checks                  // and calibrates, so that the others follow it
	Searches                // for orders, which takes a processor for as long as there is time
	Crashes                 // on the testbed of the search
	Waits                   // on testbeds of its own, and hardly uses a processor
)

// Explores reports whether the stage holds the steps of the service.
func (d Demand) Explores() bool { return d == Searches || d == Crashes }
