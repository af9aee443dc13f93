package schedule

import (
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// SlowStep is the fault of a point that breaks nothing: the jobs that are queued so far run before the step.
const SlowStep = "slow-step"

// ReplicaLags is the fault of a point whose request reads, at each read replica, the data from before the last one.
const ReplicaLags = "replica-lags"

// CrashPoint is one fault at one step, and its outcome.
type CrashPoint struct {
	Step    int     `json:"step"` // of the first actor, from 1
	Kind    Kind    `json:"kind"`
	SQL     string  `json:"sql"`
	Fault   string  `json:"fault"`
	Story   string  `json:"story,omitempty"` // what the fault is
	Saw     string  `json:"saw"`             // the first answer of the request that the fault hit
	Final   string  `json:"final"`           // the last answer
	Tries   int     `json:"tries"`
	Late    string  `json:"late,omitempty"` // what the server had sent without waiting for it; it arrived after the retry
	Outcome Outcome `json:"outcome"`

	name string // see NameOf
}

// NameOf returns a name that is the same in each start of the service. It is "" for a point that was loaded from a file.
func NameOf(p CrashPoint) string { return p.name }

// WithName gives a point that name.
func WithName(p CrashPoint, name string) CrashPoint {
	p.name = name
	return p
}

// CrashResult is the result of all crash points.
type CrashResult struct {
	Name       string        `json:"name"`
	Actors     []string      `json:"actors"`
	Steps      []Step        `json:"steps"` // of the first actor, without a fault
	Points     []CrashPoint  `json:"points"`
	Violating  int           `json:"violating"`
	Afterwards []Violation   `json:"afterwards,omitempty"` // found in the rows of all requests together, not in those of a single point
	Open       []string      `json:"open,omitempty"`
	Assumed    []string      `json:"assumed,omitempty"`     // what the verdict takes for granted
	NotChecked []string      `json:"not_checked,omitempty"` // what is out of reach by design; it does not change the result
	Notes      []string      `json:"notes,omitempty"`       // remarks that do not leave the claim open
	Took       time.Duration `json:"took_ns"`
	Command    string        `json:"command,omitempty"`   // runs the crash points again
	Reproduce  string        `json:"reproduce,omitempty"` // repeats a finding, if Command cannot choose its fault

	Questions []result.Question `json:"questions,omitempty"` // the first lines of Open, typed
	Ledger    result.Ledger     `json:"ledger,omitempty"`    // how each captured change was judged
	Network   verdict.Network   `json:"network,omitzero"`

	Parent string `json:"-"` // the page of its test, from its own folder

	Terms result.Terms `json:"terms,omitzero"` // none for a stage of a test, which weighs its findings itself
}

// Append adds the crash points of another actor. Its steps follow those so far.
func (r *CrashResult) Append(part CrashResult) {
	for _, p := range part.Points {
		p.Step += len(r.Steps)
		r.Points = append(r.Points, p)
	}
	for _, step := range part.Steps {
		step.Actor += len(r.Actors)
		r.Steps = append(r.Steps, step)
	}
	r.Actors, r.Violating, r.Took = append(r.Actors, part.Actors...), r.Violating+part.Violating, r.Took+part.Took
	r.NotChecked, r.Notes = AddNew(r.NotChecked, part.NotChecked...), AddNew(r.Notes, part.Notes...)
	r.SetDoubts(r.Doubts().Add(part.Doubts()))
	r.Ledger, r.Network = r.Ledger.Add(part.Ledger...), r.Network.Or(part.Network)
}

// Doubts is what leaves the claim open.
func (r CrashResult) Doubts() verdict.Doubts {
	return verdict.Doubts{Open: r.Open, Questions: r.Questions}
}

// SetDoubts replaces the doubts.
func (r *CrashResult) SetDoubts(d verdict.Doubts) { r.Open, r.Questions = d.Open, d.Questions }

// Exit is the command's exit code.
func (r CrashResult) Exit() int {
	return result.Outcome{
		Findings: counted(r.Findings(), r.Violating+len(r.Afterwards)),
		Coverage: result.Coverage{Tested: len(r.Points) > 0, Partial: len(r.Open) > 0},
	}.Exit()
}

// Sentence is the result in one line.
func (r CrashResult) Sentence() string { return exitWords[r.Exit()] + ": " + r.Summary() }

// Summary is Sentence without its first word.
func (r CrashResult) Summary() string { return r.summary() + tolerated(r.Findings()) }

func (r CrashResult) summary() string {
	switch {
	case r.Violating > 0:
		return fmt.Sprintf("%d of %d crash points break an invariant", r.Violating, len(r.Points))
	case len(r.Afterwards) > 0:
		return fmt.Sprintf("all requests together break %s", r.Afterwards[0].Invariant)
	case r.Exit() != 0:
		return "no violation found, but not everything could be checked"
	}
	return fmt.Sprintf("no crash point of %d breaks an invariant", len(r.Points))
}
