// Package probe is the seam between a test and the code that asks its questions. The packages below it do the work of
// the probes, and package stages gives them their turns.
package probe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
	"github.com/idemstorm/idemstorm/harness/internal/probe/compete"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/timers"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// All lists the probes, the check first. To add one, write its file, and add its line here.
var All = []Probe{
	checkProbe,
	ordersProbe,
	crashPointsProbe,
	variationsProbe,
	scenariosProbe,
	rivalsProbe,
	flowProbe,
	timersProbe,
}

// Probe answers one question about a service.
type Probe struct {
	// Kind is that of its results. A saved stage finds its probe by it.
	Kind combined.Kind
	// Plan lists its stages for a test. It starts nothing.
	Plan func(*Test) ([]Stage, error)
	// Judge gives a saved stage the result of the facts in its folder. It starts nothing, and writes nothing.
	Judge func(s *combined.Stage, dir string, a Answers) error
}

// Judge lets the probe of a kind judge a saved stage again.
func Judge(kind combined.Kind, s *combined.Stage, dir string, a Answers) error {
	i := slices.IndexFunc(All, func(p Probe) bool { return p.Kind == kind })
	if i < 0 {
		return fmt.Errorf("this release has no probe for results of the kind %q", kind)
	}
	if kind != checkProbe.Kind { // the questions of the check follow from its facts
		a.settleFirstTurn(s)
	}
	return All[i].Judge(s, dir, a)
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

// Test is what the stages of one test share. Plan may use only the first group of fields.
type Test struct {
	Target target.Target // as its file has it; a stage runs Turn.Target
	File   string        // of the target, for the commands that repeat a finding
	BinDir string        // of PostgreSQL
	Seed   uint64        // of the scenarios
	All    bool          // a stage goes on after a finding
	Time   time.Duration // the user's limit for all stages; 0 without one
	Short  bool          // the stages do only what finds most faults; see short.go

	Thorough  bool   // the user has asked for all stages
	Scheduler bool   // see HasScheduler
	WhyNoWait string // why no stage can wait on testbeds of its own; "" if one can
	Competes  bool   // two different requests are raced too
	Route     Route  // zero unless the test has several

	Pool      *pool.Pool
	Explores  bool // a stage that explores is a part of the test
	Searches  bool // so is the stage Explore
	Deadline  time.Time
	MayRepair func([]preflight.Repair) bool
	Tell      func(line string) // shows a line at once, without secrets and with the name of its route

	// The check calls these while it runs.
	WantsAnswer func([]verdict.Question) bool // then the check ends, and the test begins again
	Show        func([]verdict.Question)
	SetupFailed func(preflight.Failure) (offers bool) // reports whether the user can choose a worker; may be nil

	told       sync.Map      // see TellOnce
	offered    *timers.Route // see OfferTimers; nil for none
	hasOffered bool
	start      preflight.Start // of the next check
	limited    sync.Map        // by stage, how often a rate limit has stopped it
}

// Route is what the stages know of their place in a test of several routes.
type Route struct {
	Title     string
	Again     string // the command that tests it again; "" if the commands of the stages do
	MayRepeat bool   // nothing says that a repetition must leave the work alone
	Stocks    Stocks
	Rivals    []compete.Rival
	Another   *compete.Rival    // other recorded requests of the route itself; nil for none
	Twice     []flow.Twice      // what it has done again after an earlier step
	Timers    *timers.Place     // nil if time passes in the turn of its stage
	Idle      func(does string) // see preflight.Listener
	Replay    *preflight.Replay // the same

	OwesRestart func() bool // see exploration.Series
}

// again is the command that repeats a finding.
func (t *Test) again(usual string) string { return cmp.Or(t.Route.Again, usual) }

// OneLine is the message of an error, without secrets.
func (t *Test) OneLine(err error) string {
	return strings.Join(strings.Fields(service.Redact(t.Target, err.Error())), " ")
}

// whyNotStarted says why stages that must start the service are left out; "" if they are not.
func (t *Test) whyNotStarted() string {
	if t.Target.Running() {
		return "the service runs already; write start instead of url"
	}
	return ""
}

// expectsFindings says that a stage must not stop at its first violation: an accepted one would hide the others.
func (t *Test) expectsFindings(stage string) bool {
	return target.AcceptsIn(t.Target.Accept, stage)
}
