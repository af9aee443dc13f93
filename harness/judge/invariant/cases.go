package invariant

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// counterexampleOperations are the operations of the counterexamples, in the order of their ids. The plan and the history are read again for them, unless there is no
// counterexample.
func counterexampleOperations(in Input, v verdict.Verdict) (list []verdict.Case) {
	wanted := map[int64]*verdict.Case{}
	for _, f := range v.Findings {
		for _, violation := range f.Violations {
			for _, ref := range violation.Ops {
				wanted[ref.Op] = &verdict.Case{}
			}
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	for o, err := range in.Operations {
		if err != nil {
			break
		}
		if c := wanted[o.ID]; c != nil {
			o.Keys, o.Body = slices.Clone(o.Keys), bytes.Clone(o.Body)
			c.Operation = o
		}
	}
	traces := ""
	for e := range in.Events {
		if e.Note != nil && e.Note.Kind == history.NoteTraces {
			traces = e.Note.Text
		}
		if e.Attempt == nil || wanted[e.Attempt.Op] == nil {
			continue
		}
		c, a, answer := wanted[e.Attempt.Op], *e.Attempt, contract.AnswerUnknown
		if a.Outcome == history.Returned {
			answer = in.Contract.Read(received(c.Operation.ControlRoute(), &a)).Answer
		}
		a.Body, a.Headers = bytes.Clone(a.Body), slices.Clone(a.Headers)
		c.Attempts, c.Answers = append(c.Attempts, a), append(c.Answers, string(answer))
	}
	for _, c := range wanted {
		for _, a := range c.Attempts {
			switch own := c.Operation.Headers[history.TraceHeader]; {
			case own != "":
				c.Traces = append(c.Traces, history.TraceID(own))
			case traces != "":
				c.Traces = append(c.Traces, history.TraceID(history.Trace(traces, a.Op, a.N)))
			}
		}
		if c.Operation.ID != 0 {
			list = append(list, *c)
		}
	}
	slices.SortFunc(list, func(a, b verdict.Case) int { return cmp.Compare(a.Operation.ID, b.Operation.ID) })
	return list
}
