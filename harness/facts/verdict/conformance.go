package verdict

import (
	"fmt"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// ConformanceSchema is the version of conformance.json.
const ConformanceSchema = 1

// Conformance says how far a service follows a specification, requirement by requirement.
type Conformance struct {
	Schema       int           `json:"schema"`
	Tool         string        `json:"tool"`  // version and revision of idemstorm
	Draft        string        `json:"draft"` // name and version of the specification
	Subject      string        `json:"subject"`
	Started      time.Time     `json:"started"`
	AnswersOnly  bool          `json:"answers_only,omitempty"` // no evidence was read: two ids under one key are two executions
	Requirements []Requirement `json:"requirements"`
	Doubts       []string      `json:"doubts,omitempty"` // reasons not to trust the run
}

// Requirement is one requirement with its result.
type Requirement struct {
	ID        string     `json:"id"`
	Section   string     `json:"section"`
	Level     Level      `json:"level"`
	Text      string     `json:"text"`
	Result    Result     `json:"result"`
	Why       string     `json:"why"`
	Exchanges []Exchange `json:"exchanges"` // what shows it
	ByHand    []string   `json:"by_hand"`   // lines for a shell that send the same requests
}

// Exchange is a request and its answer, in one line each.
type Exchange struct {
	Sent   string `json:"sent"`
	Answer string `json:"answer"`
}

// Level is how strongly the specification asks for something.
type Level string

// The levels. Core has no MUST in the draft, but it is what the header field is for, and so it binds like one. Syntax is a MUST of the RFC about structured
// fields. Only clients that do not follow the draft notice it, and so it does not bind.
const (
	Must   Level = "MUST"
	Core   Level = "CORE"
	Syntax Level = "RFC 9651"
	Should Level = "SHOULD"
	May    Level = "MAY"
)

// IsRequired says whether a service that does otherwise does not conform.
func (l Level) IsRequired() bool { return l == Must || l == Core }

// Result is the result of one requirement.
type Result string

// The results.
const (
	Passed    Result = "passed"
	Failed    Result = "failed"
	NotTested Result = "not tested"
)

// Count is the number of requirements with a result.
func (c Conformance) Count(r Result) (n int) {
	for _, row := range c.Requirements {
		if row.Result == r {
			n++
		}
	}
	return n
}

// Exit is the exit code. Only requirements that bind change it.
func (c Conformance) Exit() int {
	o := result.Outcome{Coverage: result.Coverage{Tested: true, Partial: len(c.Doubts) > 0}}
	for _, row := range c.Requirements {
		if row.Level.IsRequired() {
			o.Count(row.ID, map[Result]result.Status{Failed: result.Violated, NotTested: result.Inconclusive}[row.Result])
		}
	}
	return o.Exit()
}

// Summary is how many requirements have each result, such as "11 passed, 2 failed".
func (c Conformance) Summary() string {
	var list []string
	for _, r := range []Result{Passed, Failed, NotTested} {
		if n := c.Count(r); n > 0 {
			list = append(list, fmt.Sprintf("%d %s", n, r))
		}
	}
	return strings.Join(list, ", ")
}

// Sentence is the result in one line.
func (c Conformance) Sentence() string {
	return fmt.Sprintf("%s %s %s: %s", c.Subject, c.Word(), c.Draft, c.Summary())
}

// Word is the verdict between the service and the draft.
func (c Conformance) Word() string {
	if c.Exit() == ExitHeld && c.Count(Failed) > 0 { // only recommendations
		return "meets every MUST of"
	}
	return map[int]string{ExitHeld: "conforms to", ExitViolated: "does not conform to", ExitInconclusive: "was not tested completely against"}[c.Exit()]
}
