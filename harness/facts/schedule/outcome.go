package schedule

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Outcome is the judged end of a schedule. Equal outcomes are counted together.
type Outcome struct {
	Executions int         `json:"executions"`
	Answers    []string    `json:"answers"` // classes, sorted
	Record     string      `json:"record"`  // status of the key's record: "none", "completed", …
	Violated   []Violation `json:"violated,omitempty"`
	Rows       []Row       `json:"rows,omitempty"`   // what was read for the key
	Serial     *Comparison `json:"serial,omitempty"` // of requests that are judged by their serial behaviour; then the fields about keys are empty

	Asked []string `json:"asked,omitempty"` // of a crash point: the texts of its questions about a lost call or a repeated mail
}

// Violation is one broken invariant of contract section 8.
type Violation = result.Violation

// Witness is what shows a violation, beside the steps.
type Witness = result.Witness

// WitnessOf has the rows of a counterexample of a run, without its totals; nil if there are none.
func WitnessOf(v verdict.Violation) *Witness {
	rows := slices.DeleteFunc(slices.Clone(v.Rows), func(r history.Row) bool { return r.Table == evidence.DriftTable })
	if len(rows) == 0 {
		return nil
	}
	return &Witness{Rows: rows}
}

// AddViolations appends those that a list does not hold, whatever their witnesses are.
func AddViolations(list []Violation, more ...Violation) []Violation {
	for _, v := range more {
		same := func(known Violation) bool {
			known.Witness = v.Witness
			return known == v
		}
		if !slices.ContainsFunc(list, same) {
			list = append(list, v)
		}
	}
	return list
}

// DescribeFirstViolations says which rules an outcome was the first to break, and that they are not judged any more. by names the schedule.
func (o Outcome) DescribeFirstViolations(by string) (out []string) {
	for _, v := range o.Violated {
		if v.Lasting {
			out = append(out, fmt.Sprintf("%s broke a rule. Its rows stay in the database, so this rule was not checked in later schedules: %s", by, v.Sentence))
		}
	}
	return out
}

// Row is one row as text, for people.
type Row struct {
	Table string `json:"table"`
	Text  string `json:"text"`
}

// Left is what the rows show: the executions, and the stored key if the evidence has it.
func (o Outcome) Left() string {
	text := "1 execution"
	if o.Executions != 1 {
		text = fmt.Sprintf("%d executions", o.Executions)
	}
	if o.Record != "" && o.Record != "none" {
		text += ", record " + o.Record
	}
	return text
}

// Fingerprint is equal for equal outcomes.
func (o Outcome) Fingerprint() string {
	if c := o.Serial; c != nil {
		switch {
		case c.As != "" && len(o.Violated) > 0:
			return fmt.Sprintf("as %s; answers %s; violated %s", c.As, strings.Join(o.Answers, ", "), o.Violated[0].Invariant)
		case c.As != "":
			return fmt.Sprintf("as %s; answers %s", c.As, strings.Join(o.Answers, ", "))
		case c.Damage > 0:
			return fmt.Sprintf("as no serial order (%s); answers %s", c.Damage, strings.Join(o.Answers, ", "))
		}
		return "not judged; answers " + strings.Join(o.Answers, ", ")
	}
	signature := fmt.Sprintf("%s; answers %s", o.Left(), strings.Join(o.Answers, ", "))
	for i, v := range o.Violated {
		signature += []string{"; violated ", ", "}[min(i, 1)] + v.Invariant
	}
	return signature
}

// Minor tells whether all that an outcome breaks costs no money.
func (o Outcome) Minor() bool {
	return !slices.ContainsFunc(o.Violated, func(v Violation) bool { return !v.Minor })
}

// Breaks tells whether an outcome breaks an invariant.
func (o Outcome) Breaks(invariant string) bool {
	return slices.ContainsFunc(o.Violated, func(v Violation) bool { return v.Invariant == invariant })
}
