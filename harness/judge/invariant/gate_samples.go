package invariant

import (
	"iter"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/packed"
	"github.com/idemstorm/idemstorm/harness/base/pile"
	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// gateSample is one attempt as the gates see it.
type gateSample struct {
	route             string
	answer            contract.Answer
	outcome           history.Outcome
	response, service time.Duration
	disturbed         bool // the harness may have delayed it, or made it fail
	failed            bool // it got a 5xx, a 429 or no answer, or an unexpected refusal
	refusal           int  // the status, if that is why it has failed
	timedOut          bool
	step              rampStep
	phaseNS           int64 // when its open loop began, as far as this attempt tells
}

func newGateSample(op plannedRequest, a *history.Attempt, read contract.Reading, disturbed disturbances) gateSample {
	failed := IsError(a, read)
	return gateSample{
		route:     op.route,
		answer:    read.Answer,
		outcome:   a.Outcome,
		response:  time.Duration(a.DoneNS - a.IntendedNS),
		service:   time.Duration(a.DoneNS - max(a.SentNS, a.LastByteNS)),
		disturbed: disturbed.affect(a) || failed && op.irregular,
		failed:    failed,
		timedOut:  a.Cause == history.CauseTimeout,
	}
}

func (s gateSample) took(kind stats.Kind) time.Duration {
	if kind == stats.Service {
		return s.service
	}
	return s.response
}

// IsError reports whether an attempt got a 5xx, a 429 or no answer, and neither the contract nor its client wanted that.
func IsError(a *history.Attempt, read contract.Reading) bool {
	if a.Outcome == history.Returned {
		return isUnexpectedError(read)
	}
	return isServerError(a)
}

// HasResponseTime reports whether an attempt says how slow the service is: it was answered, or it timed out.
func HasResponseTime(a *history.Attempt) bool {
	return a.Outcome == history.Returned || a.Cause == history.CauseTimeout
}

// mayHaveRunHandler is false for the answers that a service gives from its record of the key, or before it has one.
func (s gateSample) mayHaveRunHandler() bool {
	switch s.answer {
	case contract.AnswerFresh, contract.AnswerDone, contract.AnswerRejected, contract.AnswerFailed, contract.AnswerUnknown:
		return true
	}
	return false
}

// timedOutWithin reports whether the client's deadline was shorter than a delay that the scenario itself adds.
func (s gateSample) timedOutWithin(delay time.Duration) bool { return s.timedOut && s.service < delay }

// plannedRequest is what the gates need of an operation.
type plannedRequest struct {
	route, controlRoute string
	irregular           bool // it provokes an error on purpose, such as with the key of another user; the invariants judge its answer
	phase               string
	due                 time.Duration // since its open loop began
}

func plannedOf(o *history.Operation) plannedRequest {
	return plannedRequest{o.Route, o.ControlRoute(), o.Spelling != "", o.Phase, time.Duration(o.DueNS)}
}

// plannedRequests are those of a whole plan. Most differ only in when they are due.
type plannedRequests struct {
	kinds  packed.Kinds[plannedRequest]
	places keyIndex // in the two piles
	kindOf pile.Of[int32]
	dues   pile.Of[time.Duration]
}

func (p *plannedRequests) add(o *history.Operation) {
	kind := plannedOf(o)
	p.places.put(o.ID, int32(p.dues.Len()))
	p.dues.Add(kind.due)
	kind.due = 0
	p.kindOf.Add(int32(p.kinds.Place(kind)))
}

// of is the zero value for an operation that was not planned.
func (p *plannedRequests) of(id int64) (r plannedRequest) {
	if place := int(p.places.of(id)); place >= 0 {
		r = p.kinds.List[*p.kindOf.At(place)]
		r.due = *p.dues.At(place)
	}
	return r
}

// gateSamples yields the attempts of the workload. Retries after the workload are no part of it. Damage ends the sequence
// quietly: Judge has reported it.
func gateSamples(in Input, gates Gates) iter.Seq[gateSample] {
	return func(yield func(gateSample) bool) {
		var planned plannedRequests
		for o, err := range in.Operations {
			if err != nil {
				break
			}
			planned.add(&o)
		}
		disturbed := findDisturbances(in.Events, gates.Recovery)
		answers, refused := answerCache{contract: in.Contract}, refusedOperations(in)
		for e, err := range in.Events {
			if err != nil {
				return
			}
			a := e.Attempt
			if a == nil || a.Settle {
				continue
			}
			op := planned.of(a.Op)
			var read contract.Reading
			if a.Outcome == history.Returned {
				read = answers.read(received(op.controlRoute, a))
			}
			s := newGateSample(op, a, read, disturbed)
			if refused[a.Op] {
				s.failed, s.refusal = true, a.Status
			}
			s.step, s.phaseNS = stepOf(gates.Ramps, op), forever
			if a.N == 1 {
				s.phaseNS = a.IntendedNS - int64(op.due)
			}
			if !yield(s) {
				return
			}
		}
	}
}

// isUnexpectedError reports whether an answer is a 5xx or a 429 that the contract does not give to a duplicate.
func isUnexpectedError(read contract.Reading) bool {
	switch read.Answer {
	case contract.AnswerInFlight, contract.AnswerMismatch, contract.AnswerPreviousFailed, contract.AnswerStale:
		return false
	}
	return read.Status >= http.StatusInternalServerError || read.Status == http.StatusTooManyRequests
}

// disturbances are the times in which the harness delays requests, or makes them fail.
type disturbances []stall

// findDisturbances lists the faults and the holds of a history. A fault disturbs all replicas, since they share their
// stores. It lasts through the recovery: a pool finds a broken connection only when a request uses it.
func findDisturbances(events iter.Seq2[history.Event, error], recovery time.Duration) (list disturbances) {
	var faults faultTimeline
	for e, err := range events {
		switch {
		case err != nil:
		case e.Fault != nil:
			faults.add(e.Fault)
		case e.Held != nil && e.Held.Stall != "":
			list = append(list, stall{e.Held.FromNS, e.Held.UntilNS + int64(recovery)})
		case e.Held != nil:
			list = append(list, stall{e.Held.FromNS, e.Held.UntilNS})
		}
	}
	return append(list, faults.disturbances(recovery)...)
}

func (ws *faultTimeline) disturbances(recovery time.Duration) (list disturbances) {
	for _, w := range *ws {
		until := w.healed
		if until != forever {
			until += int64(recovery)
		}
		list = append(list, stall{w.struck, until})
	}
	return list
}

// affect reports whether an attempt was under way during a disturbance, or was itself broken off or slowed down by its client.
func (d disturbances) affect(a *history.Attempt) bool {
	if a.Cause == history.CauseGaveUp || a.Cause == history.CauseInterrupted || a.LastByteNS != 0 {
		return true
	}
	return slices.ContainsFunc(d, func(s stall) bool { return a.DoneNS >= s.from && a.SentNS <= s.to })
}
