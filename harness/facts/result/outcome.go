// Package result holds what a probe has found, in one form for all probes, and decides the exit code.
//
// The packages verdict, schedule and combined keep the formats of the saved files. They forward to this one.
package result

import "slices"

// Outcome is what a probe or a whole test has found. The zero value is inconclusive.
type Outcome struct {
	Probe       string     `json:"probe,omitempty"` // the kind of the probe that can judge its facts again
	Findings    []Finding  `json:"findings,omitempty"`
	Questions   []Question `json:"questions,omitempty"`
	Ledger      Ledger     `json:"ledger,omitempty"`
	Coverage    Coverage   `json:"coverage"`
	Assumptions []string   `json:"assumptions,omitempty"` // guesses that stand in for declarations
}

// DraftedRows is the assumption of a target file with reset.drafted.
const DraftedRows = "the rows of reset.sql are like real ones; Idemstorm has made up most of their values"

// Coverage says how far a probe has looked.
type Coverage struct {
	Tested     bool     `json:"tested,omitempty"`      // at least one check had data
	Partial    bool     `json:"partial,omitempty"`     // some of what it had to check is not known
	Unsteady   bool     `json:"unsteady,omitempty"`    // that may have changed the figures of its limits too
	NotChecked []string `json:"not_checked,omitempty"` // what is out of reach by design; it does not change the exit code
}

// The exit codes of every command that gives a verdict.
const (
	ExitPassed       = 0
	ExitFailed       = 1
	ExitTooSlow      = 4
	ExitInconclusive = 5
)

// Exit is the exit code of every verdict. A finding comes first. A limit comes before a question, unless its own figures
// are in doubt: a service that is too slow leaves other checks open, and CI may tolerate those.
func (o Outcome) Exit() int {
	switch {
	case slices.ContainsFunc(o.Findings, Fails):
		return ExitFailed
	case o.Coverage.Unsteady:
		return ExitInconclusive
	case slices.ContainsFunc(o.Questions, func(q Question) bool { return q.Kind == TooSlow }):
		return ExitTooSlow
	case len(o.Questions) > 0, o.Coverage.Partial, !o.Coverage.Tested:
		return ExitInconclusive
	}
	return ExitPassed
}

// Find adds the violations whose check has no finding with their harms yet.
func (o *Outcome) Find(violated ...Violation) {
	for _, v := range violated {
		if !slices.ContainsFunc(o.Findings, func(known Finding) bool { return SameHarms(known.Violation, v) }) {
			o.Findings = append(o.Findings, Finding{Violation: v})
		}
	}
}

// Count adds a check of which only the status is known.
func (o *Outcome) Count(check string, s Status) {
	switch s {
	case Held:
		o.Coverage.Tested = true
	case Violated:
		o.Coverage.Tested, o.Findings = true, append(o.Findings, Finding{Violation: Violation{Invariant: check}})
	case Inconclusive:
		o.Coverage.Partial = true
	}
}

// CountLimit is Count for a latency limit. One that was met tests no check.
func (o *Outcome) CountLimit(name string, s Status) {
	switch s {
	case Violated:
		o.Questions = append(o.Questions, Question{Kind: TooSlow, Text: name})
	case Inconclusive:
		o.Coverage.Partial = true
	}
}
