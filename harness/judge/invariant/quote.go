package invariant

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// quoters add what answers say to the counterexamples of the invariants that are about it.
var quoters = map[string]func(*verdict.Violation, map[history.Ref]quotedAnswer){
	replayFidelity.ID:     quoteReplay,
	executedNotRefused.ID: quoteFailure,
	someoneSucceeds.ID:    quoteFailure,
	recovers.ID:           quoteLast,
}

// quoteBodies adds the answers' bodies to counterexamples. The index keeps only their hashes, so the history is read again, unless there is no such
// counterexample.
func quoteBodies(events iter.Seq2[history.Event, error], findings []verdict.Finding) {
	answers := map[history.Ref]quotedAnswer{}
	for _, f := range findings {
		if quoters[f.Invariant] == nil {
			continue
		}
		for _, v := range f.Violations {
			for _, ref := range v.Ops {
				answers[ref] = quotedAnswer{}
			}
		}
	}
	if len(answers) == 0 {
		return
	}
	for e := range events {
		if e.Attempt == nil {
			continue
		}
		ref := history.Ref{Op: e.Attempt.Op, N: e.Attempt.N}
		if _, wanted := answers[ref]; wanted {
			q := quotedAnswer{status: e.Attempt.Status, body: shorten(string(e.Attempt.Body)), replay: e.Attempt.Marked, headers: strings.Join(e.Attempt.Headers, ", ")}
			if q.status >= 400 {
				q.text = contract.ErrorText(e.Attempt.Body)
			}
			answers[ref] = q
		}
	}
	for _, f := range findings {
		for n := range f.Violations {
			if add := quoters[f.Invariant]; add != nil && len(f.Violations[n].Ops) > 0 {
				add(&f.Violations[n], answers)
			}
		}
	}
}

type quotedAnswer struct {
	status int
	body   string
	text   string // of an error: what it says of itself
	replay bool

	headers string // lines that a replay repeats
}

// quoteReplay adds both bodies. With two attempts the original is the one that is no replay; of two replays, the first sent.
func quoteReplay(v *verdict.Violation, answers map[history.Ref]quotedAnswer) {
	first, last := answers[v.Ops[0]], answers[v.Ops[len(v.Ops)-1]]
	if first.replay && !last.replay {
		first, last = last, first
	}
	if first.headers != last.headers && first.body == last.body {
		first.body += " with " + first.headers
		last.body += " with " + cmp.Or(last.headers, "no such headers")
	}
	if len(v.Ops) > 1 {
		v.Expected += " " + first.body
	}
	v.Seen += " " + last.body
}

// quoteRefusal says what each client was told, in the order of sending.
func quoteRefusal(v *verdict.Violation, answers map[history.Ref]quotedAnswer) {
	var told []string
	for _, ref := range v.Ops {
		q := answers[ref]
		answer := strings.TrimSpace(contract.Answered(q.status) + " " + cmp.Or(q.text, q.body))
		told = append(told, fmt.Sprintf("operation %d was %s", ref.Op, answer))
	}
	v.Seen = strings.Join(told, "; ")
}

// quoteFailure says what the request that failed was told, and then only the status of the one that succeeded.
func quoteFailure(v *verdict.Violation, answers map[history.Ref]quotedAnswer) {
	failed, others := *v, ""
	failed.Ops = nil
	for _, ref := range v.Ops {
		if q := answers[ref]; q.status/100 == 2 && slices.ContainsFunc(v.Ops, func(r history.Ref) bool { return answers[r].status/100 != 2 }) {
			others += fmt.Sprintf("; operation %d was %s", ref.Op, contract.Answered(q.status))
		} else {
			failed.Ops = append(failed.Ops, ref)
		}
	}
	quoteRefusal(&failed, answers)
	v.Seen = failed.Seen + others
}

// quoteLast adds the text of the last error that a client was told.
func quoteLast(v *verdict.Violation, answers map[history.Ref]quotedAnswer) {
	if last := answers[v.Ops[len(v.Ops)-1]]; last.text != "" {
		v.Seen += ": " + last.text
	}
}
