// Package verdict describes which invariants held, which were violated, and which could not be judged, with the facts that show it.
//
// The invariants produce a verdict, and the reports show it.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package verdict

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Violation is one counterexample: the smallest set of facts that contradicts an invariant.
type Violation struct {
	Sentence string        `json:"sentence"` // one plain sentence: what happened, with key and numbers
	Expected string        `json:"expected"`
	Seen     string        `json:"seen"`
	Key      string        `json:"key,omitempty"`
	User     int64         `json:"user,omitempty"`
	Endpoint string        `json:"endpoint,omitempty"`
	AtNS     int64         `json:"at_ns,omitempty"`    // when the last of these facts was visible, since the run's zero; 0 if only rows show it
	Ops      []history.Ref `json:"ops,omitempty"`      // in the order in which they were sent
	Rows     []history.Row `json:"rows,omitempty"`     // the rows that show it
	Repeated bool          `json:"repeated,omitempty"` // a request that was repeated after its answer shows it, so it is no race
	Amount   bool          `json:"amount,omitempty"`   // the total that shows it is a sum of values, and no number of rows
	Harm     string        `json:"harm,omitempty"`     // what it has done, as a headline
	Offer    result.Fix    `json:"offer,omitzero"`     // the declaration that applies if the place is no effect

	Called    bool `json:"called,omitempty"`    // calls to another service are doubled or lost
	Published bool `json:"published,omitempty"` // messages are doubled or lost

	Shared     bool `json:"shared,omitempty"`      // one request got a value of another
	InProgress bool `json:"in_progress,omitempty"` // the last answer said that the key is in progress
	OfAnswer   bool `json:"of_answer,omitempty"`   // only an answer is wrong, as in all other violations of its finding

	Harms string `json:"harms,omitempty"` // their names for accept, separated by semicolons; the first violation has those of all

	AfterFailure string `json:"after_failure,omitempty"` // of the first violation: those harms that no race explains, in the same form
	InTurn       bool   `json:"-"`                       // while it is judged: its key has met a fault, and its requests came one after the other

	Parts result.Parts `json:"parts,omitzero"` // of Harm and Sentence
}

// Finding is the result for one invariant of contract section 8.
type Finding struct {
	Invariant  string        `json:"invariant"`
	Status     result.Status `json:"status"`
	Claimed    bool          `json:"claimed"`              // the scenario names it, so too little data is inconclusive
	Looked     int64         `json:"looked"`               // how many things were examined
	Unit       string        `json:"unit"`                 // what Looked counts: keys, replays, rows …
	Why        string        `json:"why,omitempty"`        // for inconclusive and not judged
	Asked      bool          `json:"asked,omitempty"`      // of inconclusive: Why only follows from the questions of the verdict
	Addable    bool          `json:"addable,omitempty"`    // of not judged: Why names a line that the target file can have
	Count      int64         `json:"count,omitempty"`      // violations found in all
	FirstNS    int64         `json:"first_ns,omitempty"`   // when the first violation was visible; 0 if only rows show it
	FirstOps   int64         `json:"first_ops,omitempty"`  // how many operations had been started by then
	Violations []Violation   `json:"violations,omitempty"` // at most MaxViolations of them, smallest first
	Cause      string        `json:"cause,omitempty"`      // a worse invariant that the same keys violate: both show one mistake, which is reported there

	Routes   []string `json:"routes,omitempty"`    // of all violations, with "" for one that names none
	PerRoute []int64  `json:"per_route,omitempty"` // the violations at each of those
	Accepted string   `json:"accepted,omitempty"`  // the reason that the target file gives
	Warning  bool     `json:"warning,omitempty"`   // it is only a wrong answer, and the run is not strict

	FailedOpen int64 `json:"failed_open,omitempty"` // keys that ran more than once, as their route may without its key store; not in Count

	Faults []FaultCounts `json:"faults,omitempty"` // for each fault of the run, of invariants that faults can break
}

// FaultCounts is what one invariant found among the keys of one fault. A key that two faults struck is counted for each.
type FaultCounts struct {
	Fault   int    `json:"fault"` // history.Fault.ID
	Looked  int64  `json:"looked"`
	Count   int64  `json:"count,omitempty"`   // violations
	Missing int64  `json:"missing,omitempty"` // of Count: acknowledged results that are missing; only of acked-durable
	Example string `json:"example,omitempty"` // the sentence of one violation
	// FailedOpen keys ran more than once, as their route may without its key store. They are not in Count.
	FailedOpen int64 `json:"failed_open,omitempty"`
}

// MaxViolations bounds the counterexamples kept for one invariant. Count counts all of them.
const MaxViolations = 5

// Gate is one limit: on a latency, or on the share of errors.
type Gate struct {
	Name    string        `json:"name"` // such as "order fresh response p99"
	Status  result.Status `json:"status"`
	Limit   time.Duration `json:"limit_ns"`
	Value   time.Duration `json:"value_ns"`
	Low     time.Duration `json:"low_ns"` // 95 % interval
	High    time.Duration `json:"high_ns"`
	Samples int64         `json:"samples"`
	Why     string        `json:"why,omitempty"`
	Errors  *GateErrors   `json:"errors,omitempty"` // of a limit on errors, which has no times

	Less  time.Duration `json:"less_ns,omitempty"` // the scenario's own delay, which was taken off the times
	Break *Break        `json:"break,omitempty"`   // in a run with a ramp
}

// GateErrors are the figures of a limit on errors.
type GateErrors struct {
	Refusals []int   `json:"refusals,omitempty"` // the statuses of those that are refusals, such as 401
	Count    int64   `json:"count"`              // among the samples of the gate
	Limit    float64 `json:"limit"`              // as a share: 0.01 is 1 %
}

// Verdict is the judgement of one scenario run.
type Verdict struct {
	Scenario    string    `json:"scenario"`
	Findings    []Finding `json:"findings"`
	Losses      *Losses   `json:"losses,omitempty"` // of a scenario that weakens durability
	Gates       []Gate    `json:"gates,omitempty"`
	Doubts      []string  `json:"doubts,omitempty"`      // reasons not to trust the run, such as a limit that was hit; they make it inconclusive
	Assumed     []string  `json:"assumed,omitempty"`     // what the verdict takes for granted
	NotChecked  []string  `json:"not_checked,omitempty"` // what is out of reach by design; it does not change the result
	Interrupted bool      `json:"interrupted,omitempty"` // stopped by a signal: the recorded part was judged, and the verdict is inconclusive
	Partial     bool      `json:"partial,omitempty"`     // a file of the run is damaged: the readable part was judged, and the doubts name the rest

	// ByOwners says that the changes were judged for each operation or route, so that no serial control would tell more.
	ByOwners bool `json:"by_owners,omitempty"`

	Questions []result.Question `json:"questions,omitempty"` // the typed reasons of the findings that are inconclusive
	Ledger    result.Ledger     `json:"ledger,omitempty"`    // how each captured change was judged
}
