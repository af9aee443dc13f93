// Package combined holds the result of `idemstorm test` as plain data, and gives it its one verdict.
//
// Package stages writes it, and package reports shows it.
package combined

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/base/cost"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// Result is what the stages of a test have found.
type Result struct {
	Name   string            `json:"name"` // of the service
	Target string            `json:"-"`    // its target file
	Budget time.Duration     `json:"budget_ns"`
	Took   time.Duration     `json:"took_ns"`
	Cost   cost.Cost         `json:"cost,omitzero"` // also of the recording, and of stages that ran again
	Stages []Stage           `json:"stages"`
	Accept []result.Accepted `json:"accept,omitempty"`

	Network  verdict.Network `json:"network,omitzero"`
	Consumer bool            `json:"consumer,omitempty"` // the operations are messages
	Depth    Depth           `json:"depth,omitempty"`    // "" for an earlier format of target files, or chosen stages
	Untested []string        `json:"untested,omitempty"` // endpoints of the target file that got neither retries nor crash points

	Request   string   `json:"request,omitempty"`    // method and path of the tested one, and its body on further lines; "" with Routes
	Routes    []Route  `json:"routes,omitempty"`     // of a test of several; their stages follow each other in this order
	MayRepeat []string `json:"may_repeat,omitempty"` // names of routes, from the target file
	Declined  []string `json:"declined,omitempty"`   // the same, from its field untested

	Origin    verdict.Origin `json:"origin,omitzero"`
	NotChosen int            `json:"not_chosen,omitempty"` // routes that --route or --shard has left out

	InOtherShards int `json:"in_other_shards,omitempty"` // routes that those test. Then this shard may pass without a route

	Guessed string `json:"guessed,omitempty"` // sentences about a guessed schema or settings, on which a failure may rest

	Pending []string `json:"pending,omitempty"` // fields of the target file that have got an answer since, which only a new test can judge
}

// Depth says how much a test does.
type Depth string

// The depths of a test.
const (
	Short    Depth = "short"
	Thorough Depth = "thorough"
)

// Stage is one part of a test. Its own files are in the folder of its name. Without a result it is inconclusive.
type Stage struct {
	Name      string        `json:"name"`
	Route     string        `json:"route,omitempty"` // in a test of several
	Tier      Tier          `json:"tier,omitempty"`  // in which it runs
	Took      time.Duration `json:"took_ns"`
	Cost      cost.Cost     `json:"cost,omitzero"`
	NotRun    string        `json:"not_run,omitempty"`     // why it did not begin
	LeftOut   bool          `json:"left_out,omitempty"`    // it is no part of this test, so the verdict does not need it
	Skipped   bool          `json:"skipped,omitempty"`     // the user has left it out
	OutOfTime bool          `json:"out_of_time,omitempty"` // more time would let it finish
	Drafted   bool          `json:"drafted,omitempty"`     // it ran on rows that the check has made up
	Without   []string      `json:"without,omitempty"`     // the companions that could not start
	Open      []string      `json:"open,omitempty"`        // why it could not finish, and what the check asks

	Questions  []result.Question  `json:"questions,omitempty"`  // the first lines of Open, typed
	Suspicions []result.Suspicion `json:"suspicions,omitempty"` // the lines of Suspected, typed
	Covers     []string           `json:"covers,omitempty"`     // what it checks, and other stages list as not checked

	Fits       bool          `json:"fits,omitempty"`        // of the check: the target file fits the service
	Notes      []string      `json:"notes,omitempty"`       // of the check
	Suspected  []string      `json:"suspected,omitempty"`   // of the check: violations that another stage must confirm
	NotChecked []string      `json:"not_checked,omitempty"` // besides what its result lists
	Ledger     result.Ledger `json:"ledger,omitempty"`      // of the check
	Points     int           `json:"points,omitempty"`      // how many crash points there are
	Log        []string      `json:"log,omitempty"`         // in files of earlier releases; see verdict.Run.Logged
	Reproduce  string        `json:"-"`                     // the command for a result that names none

	Rewinds string   `json:"rewinds,omitempty"` // of the check: why each attempt begins with the same data
	Repeats []string `json:"repeats,omitempty"` // of the check: the work that a route without a key does again
	NoLoad  bool     `json:"no_load,omitempty"` // of the check: no stage sends many different operations

	Warns bool `json:"warns,omitempty"` // its wrong answers beside right data are warnings

	Execution *duty.Execution `json:"execution,omitempty"` // of the check, in a short or a thorough test
	Did       []duty.Kind     `json:"did,omitempty"`       // the duties that its facts show as done
	Shown     duty.Shown      `json:"shown,omitzero"`      // what it adds to that execution
	Gaps      []duty.Gap      `json:"gaps,omitempty"`      // what it has met and could not try
	Outwaited bool            `json:"outwaited,omitempty"` // a duplicate was still waiting when the search had to go on

	// At most one of these is set. It is saved in the folder of the stage.
	Orders  *schedule.Result      `json:"-"`
	Crashes *schedule.CrashResult `json:"-"`
	Run     *verdict.Run          `json:"-"`
	Varied  *verdict.Variations   `json:"-"`
	Outcome *result.Outcome       `json:"-"` // of a probe that saves only its facts
}

// Skipped is the NotRun of a stage that the user has left out.
const Skipped = "left out by --only or --skip"

// OnlyThorough is the NotRun of a stage that a short test leaves out.
const OnlyThorough = "it runs with --thorough"

// Doubts are those of the stage itself, without those of its result.
func (s Stage) Doubts() verdict.Doubts { return verdict.Doubts{Open: s.Open, Questions: s.Questions} }

// Ask adds questions to the stage.
func (s *Stage) Ask(questions ...result.Question) {
	d := s.Doubts().Add(verdict.Ask(questions...))
	s.Open, s.Questions = d.Open, d.Questions
}

// Kind says which result a stage has.
type Kind string

// The kinds of results.
const (
	Orders     Kind = "orders"
	Crashes    Kind = "crash-points"
	Run        Kind = "run"
	Variations Kind = "variations"
)
