package model

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// MostAttempts bounds the attempts that one counterexample lists.
const MostAttempts = 60

// Example is one counterexample with everything that the run knows about it, in the form that every format shows.
type Example struct {
	Invariant string
	Words     contract.Words
	verdict.Violation
	ZeroNS   int64 // run time of its first sending; the times of Attempts and Faults count from it
	Attempts []Attempt
	More     int // attempts that belong here and are not listed
	Missing  int // operations that are referred to and not in the run file
	Tables   []RowTable
	Faults   []Span
	Log      []string // what the service wrote while a cited attempt failed
}

// Attempt is one HTTP request of a counterexample. Times are nanoseconds from the counterexample's zero.
type Attempt struct {
	history.Attempt
	Operation history.Operation
	Words     contract.Words
	Cited     bool   // the counterexample refers to this very attempt, or to its operation as a whole
	Class     string // in drawings
	Answer    string // as the contract reads it
	Label     string // its result: "201 executed", "no answer (timeout)"
	Excerpt   string // the beginning of the answer's body
	Trace     string // id of its trace; "" if the run sent none
}

// Span is one fault as an interval. Open means that no healing was recorded.
type Span struct {
	ID              int
	Listed          bool // the faults table has a row of it
	Name, On, Info  string
	FromNS, UntilNS int64
	Open            bool
}

// NewExample joins by operation id alone. An operation that the run file does not hold is counted, not guessed. All attempts of a cited operation are
// taken: what happened around the cited one explains it.
func NewExample(run verdict.Run, f verdict.Finding, v verdict.Violation) Example {
	e := Example{Invariant: f.Invariant, Words: contract.WordsOf(run.Consumer), Violation: v, Tables: rowTables(v.Rows)}
	cited := map[int64][]int{}
	for _, ref := range v.Ops {
		cited[ref.Op] = append(cited[ref.Op], ref.N)
	}
	if at := slices.IndexFunc(run.Logged, func(l verdict.Logged) bool { return slices.Contains(v.Ops, l.Attempt) }); at >= 0 {
		e.Log = run.Logged[at].Lines
	}
	found := map[int64]bool{}
	for _, c := range run.Cases {
		attempts, ok := cited[c.Operation.ID]
		if !ok || found[c.Operation.ID] {
			continue
		}
		found[c.Operation.ID] = true
		for i, a := range c.Attempts {
			answer, trace := "", ""
			if i < len(c.Answers) {
				answer = c.Answers[i]
			}
			if contract.RateLimited(a.Status, contract.Answer(answer)) {
				answer = "rate-limited"
			}
			if i < len(c.Traces) {
				trace = c.Traces[i]
			}
			e.Attempts = append(e.Attempts, Attempt{
				Attempt: a, Operation: c.Operation, Words: e.Words,
				Cited:  slices.Contains(attempts, 0) || slices.Contains(attempts, a.N),
				Answer: answer, Class: class(a, answer), Label: label(a, answer, e.Words), Excerpt: wording.CutCounted(Escape(history.Text(a.Body)), 240), Trace: trace,
			})
		}
	}
	e.Missing = len(cited) - len(found)
	e.order()

	// The faults that overlap the attempts, in the counterexample's own time.
	var from, until int64
	for _, a := range e.Attempts {
		from, until = min(from, a.IntendedNS), max(until, a.DoneNS)
	}
	for _, s := range FaultSpans(run) {
		s.FromNS -= e.ZeroNS
		if !s.Open {
			s.UntilNS -= e.ZeroNS
		}
		if len(e.Attempts) > 0 && s.FromNS <= until && s.UntilNS >= from {
			e.Faults = append(e.Faults, s)
		}
	}
	return e
}

// order sorts by sending, moves the zero to the first one, and cuts the list.
func (e *Example) order() {
	slices.SortStableFunc(e.Attempts, func(a, b Attempt) int {
		return cmp.Or(cmp.Compare(a.SentNS, b.SentNS), cmp.Compare(a.Op, b.Op), cmp.Compare(a.N, b.N))
	})
	if len(e.Attempts) > MostAttempts {
		e.More = len(e.Attempts) - MostAttempts
		e.Attempts = e.Attempts[:MostAttempts]
	}
	if len(e.Attempts) == 0 {
		return
	}
	e.ZeroNS = e.Attempts[0].SentNS
	for i := range e.Attempts {
		a := &e.Attempts[i]
		a.IntendedNS -= e.ZeroNS
		a.SentNS -= e.ZeroNS
		a.DoneNS -= e.ZeroNS
	}
}

// Start is when in the run the counterexample's zero was.
func (e Example) Start() string { return wording.Duration(time.Duration(e.ZeroNS)) }

// AnswerHead is the head of the column with the results of attempts.
func (e Example) AnswerHead() string {
	if e.Words.Consumer {
		return "result"
	}
	return "answer"
}

// FaultSpans are the faults of a run, marked where the faults table has a row for them.
func FaultSpans(run verdict.Run) []Span {
	out := Spans(run.Faults)
	for i := range out {
		out[i].Listed = slices.ContainsFunc(run.Windows, func(w verdict.Window) bool { return w.Fault == out[i].ID })
	}
	return out
}

// Spans pairs the events of each fault. One that was never healed lasts until the end of time.
func Spans(events []history.Fault) []Span {
	var out []Span
	place := map[int]int{}
	for _, f := range events {
		i, began := place[f.ID]
		switch {
		case !began && (f.Phase == history.FaultStriking || f.Phase == history.FaultBegan):
			place[f.ID] = len(out)
			out = append(out, Span{ID: f.ID, Name: f.Name, On: f.On, Info: f.Info, FromNS: f.AtNS, UntilNS: math.MaxInt64, Open: true})
		case f.Phase == history.FaultHealed && began:
			out[i].UntilNS, out[i].Open = f.AtNS, false
		}
	}
	return out
}

// Title names a fault and what it struck.
func (s Span) Title() string {
	return wording.Sentence(" ", faultNumber(s.ID), wording.Sentence(" on ", s.Name, struckPart(s.On)))
}

// label is the result of an attempt, as the client saw it.
func label(a history.Attempt, answer string, w contract.Words) string {
	switch a.Outcome {
	case history.Returned:
		return statusLabel(a.Status, answer)
	case history.Unsent:
		return wording.Sentence(" ", "not sent", inBrackets(causeWord(a.Cause)))
	case history.Cut:
		return wording.Sentence(" ", "cut after", wording.Plural(int64(a.BytesSent), "byte", "bytes"), inBrackets(causeWord(a.Cause)))
	}
	if w.Consumer {
		return SettlementWord("lost")
	}
	return wording.Sentence(" ", "no answer", inBrackets(causeWord(a.Cause)))
}

// causeWord is the plain word for the cause of a missing answer.
func causeWord(cause string) string {
	switch cause {
	case history.CauseGaveUp:
		return "client hung up"
	case history.CauseReset:
		return "connection lost"
	case history.CauseRefused:
		return "connection refused"
	}
	return cause
}

func inBrackets(s string) string {
	if s == "" {
		return ""
	}
	return "(" + s + ")"
}

// class groups outcomes for drawing.
func class(a history.Attempt, answer string) string {
	if a.Outcome == history.Returned {
		return classOf(answer)
	}
	return classOf(string(a.Outcome))
}

// classOf is the drawing class of a classified answer, or of an outcome without one. What was cut counts as unsent.
func classOf(answer string) string {
	switch answer {
	case "fresh", "done", "replay", "lost", "unsent", "failed":
		return answer
	case "cut":
		return "unsent"
	case "in-flight", "try-again", "previous-failed", "stale", "mismatch":
		return "conflict"
	case "malformed", "gated", "store-down", "rejected", "rate-limited":
		return "refused"
	}
	return "other"
}

// Done is when the answer was read whole; after a loss the effect may still come.
func (a Attempt) Done() string {
	switch a.Outcome {
	case "returned":
		return wording.Millis(a.DoneNS)
	case "unsent":
		return wording.Dash
	case "cut":
		return wording.Millis(a.DoneNS)
	}
	return wording.Millis(a.DoneNS) + "+"
}

// RequestText says what was asked: method, path, what its body means, and how it is spelled.
func (a Attempt) RequestText() string {
	o := a.Operation
	return wording.Sentence(" ", o.Method, o.Path, o.Request, inBrackets(o.Spelling))
}

// Interval says from when until when a fault lasted, from the counterexample's zero.
func (s Span) Interval() string {
	from := "from " + wording.Millis(s.FromNS) + " ms"
	if s.Open {
		return from + ", never healed"
	}
	return from + " until " + wording.Millis(s.UntilNS) + " ms"
}

// UserName names the user of the credentials; "" for none.
func UserName(id int64) string {
	switch id {
	case 0:
		return ""
	case history.ServiceUser:
		return "the service"
	}
	return "user " + strconv.FormatInt(id, 10)
}
