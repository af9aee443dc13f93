package result

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Finding is the first violation of a check in a stage, among those with the same harms.
type Finding struct {
	Violation
	Stage    string `json:"stage"`
	Route    string `json:"route,omitempty"`    // in a test of several
	Accepted string `json:"accepted,omitempty"` // the reason that the target file gives
	Warning  bool   `json:"warning,omitempty"`  // it is only a wrong answer, and the test is not strict

	AnyTrigger bool `json:"-"` // it is from a scenario with faults, which has races too
}

// Fails reports whether a finding fails the service. A warning does not, nor one that the target file accepts.
func Fails(f Finding) bool { return f.Accepted == "" && !f.Warning }

// Violation is one broken invariant of contract section 8.
type Violation struct {
	Invariant string `json:"invariant"`
	Sentence  string `json:"sentence"`
	Minor     bool   `json:"minor,omitempty"`   // it costs no money
	Lasting   bool   `json:"lasting,omitempty"` // what shows it stays in the database, so that no later schedule is judged by the same rule
	Call      string `json:"call,omitempty"`    // to another service, if the last such call is what does the harm
	Expected  string `json:"expected,omitempty"`
	Seen      string `json:"seen,omitempty"`    // instead of Expected
	Charged   bool   `json:"charged,omitempty"` // charges at the payment provider show it

	Repeated bool     `json:"repeated,omitempty"` // a request that was repeated after its answer shows it, so it is no race
	Offer    Fix      `json:"offer,omitzero"`     // the declaration that applies if the place is no effect
	Harm     string   `json:"harm,omitempty"`     // what it has done, as a headline
	Cause    string   `json:"cause,omitempty"`    // if the probe knows it, and no schedule shows it
	Witness  *Witness `json:"witness,omitempty"`

	Called    bool `json:"called,omitempty"`    // calls to another service are doubled or lost
	Published bool `json:"published,omitempty"` // messages are doubled or lost

	InProgress bool `json:"in_progress,omitempty"` // the last answer said that the key is in progress
	Stored     bool `json:"stored,omitempty"`      // the service has saved the error of a fault as its answer
	OfAnswer   bool `json:"of_answer,omitempty"`   // only an answer is wrong, and no contract promises another one

	Harms string `json:"harms,omitempty"` // their names for accept, separated by semicolons; default: the invariant
	// AfterFailure are those harms that a scenario has shown at a key without a race, in the same form.
	AfterFailure string `json:"after_failure,omitempty"`
	Pair         string `json:"pair,omitempty"` // the two routes that do them together, in the same form

	Parts   Parts `json:"parts,omitzero"`     // of Harm and Sentence
	OfTimer bool  `json:"of_timer,omitempty"` // a timer repeats the work, whatever the requests do
}

// workChecks are the invariants that compare the work with what the clients have asked for.
var workChecks = []string{"at-most-once", "acked-durable", "money-conserved", "order-audit-match", "zombie-fenced", "serializable"}

// DoublesOrLoses reports whether a violation shows doubled or lost work, or a call that is saved as failed although it
// was carried out. Only such a violation ends a test.
func DoublesOrLoses(violated ...Violation) bool {
	return slices.ContainsFunc(violated, func(v Violation) bool { return slices.Contains(workChecks, v.Invariant) || v.Stored && v.Called })
}

// MayFail reports whether a violation is more than a wrong answer. A test that has only the others may still pass, so
// they must shorten no search.
func MayFail(violated ...Violation) bool {
	return slices.ContainsFunc(violated, func(v Violation) bool { return !v.OfAnswer })
}

// successChecks are the invariants that ask for a success, or read rows with the user's own queries.
var successChecks = []string{"someone-succeeds", "recovers", "stays-up", "fail-open", "always"}

// MayRestOnRows reports whether unrealistic rows can explain a violation. They can make a correct service refuse, fail
// or crash. They cannot make it double or lose work, contradict its own answer, or leave a key in progress.
func MayRestOnRows(v Violation) bool {
	return slices.Contains(successChecks, v.Invariant) && !v.InProgress
}

// Severity orders lists of violations by their worst: 0 for wrong answers, 1 for other minor ones, 2 for the rest, and 3
// for doubled or lost work.
func Severity(violated []Violation) int {
	switch {
	case DoublesOrLoses(violated...):
		return 3
	case slices.ContainsFunc(violated, func(v Violation) bool { return !v.Minor }):
		return 2
	case MayFail(violated...):
		return 1
	}
	return 0
}

// Witness is what shows a violation, beside the steps.
type Witness struct {
	Rows []history.Row `json:"rows,omitempty"` // the changes that are too many, with those that they repeat
	Log  []string      `json:"log,omitempty"`  // what the service wrote while a request failed
}
