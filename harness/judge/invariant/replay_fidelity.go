package invariant

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var replayFidelity = Invariant{
	ID:      "replay-fidelity",
	Meaning: "A repeated answer has the status, headers and body of the first one",
	Unit:    "replays",
	judge: func(ix *index, res *checked) {
		otherStatus := len(ix.contract.Promise(contract.Repeated).Status) > 0 // answer-replay judges it
		var owners answerOwners
		violate := func(sc *scope, a *attempt, o replaySource, header string) {
			v := sc.wrongReplay(a, o, header)
			if got, of := owners.mixUp(ix, a, o); of != nil {
				v = sc.violation(fmt.Sprintf("%s: operation %d got the answer that user %d got.", sc, got.op.id, of.op.scope.user), o.attempt, a, of)
				v.Harm = "A user got the answer to the request of another user"
				v.Expected, v.Seen = "the answer to the user's own request", fmt.Sprintf("the answer of user %d", of.op.scope.user)
				v.Harms = nameOfFailure("replay-fidelity", "another user")
			} else if otherStatus {
				v.Sentence += accept(contract.Promise{Situation: contract.Repeated, Does: anything})
			}
			res.addViolation(v)
		}
		for _, sc := range ix.lives {
			if sc.key == "" || sc.route == nil {
				continue
			}
			var list []replaySource
			var first *attempt // successful answer, where replays have no marker: all others of its request must equal it
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				same := func(o replaySource) bool {
					return (a.status == o.status || otherStatus) && a.body == o.body && (o.attempt == nil || ix.wrongHeader(o.attempt, a, res) == "")
				}
				switch {
				case a.answer() == contract.AnswerReplay:
					if list == nil {
						list = sc.replaySources()
					}
					res.countChecked()
					if !slices.ContainsFunc(list, same) {
						violate(sc, a, list[0], ix.wrongHeader(list[0].attempt, a, res))
					}
				case a.answer() != contract.AnswerDone || ix.contract.Marker.Stated():
				case first == nil:
					first = a
				case a.op.request == first.op.request:
					res.countChecked()
					o, header := replaySource{status: first.status, body: first.body}, ""
					if first.done <= a.sent { // of requests at the same time, any may have got the original
						header = ix.wrongHeader(first, a, res)
					}
					if !same(o) || header != "" {
						o.attempt = first
						violate(sc, a, o, header)
					}
				}
			}
		}
	},
}

// answerOwners has the successes of a run by their bodies. It is filled when it is first needed.
type answerOwners struct{ byBody map[uint64][]*attempt }

// mixUp finds which of two answers with different bodies another user got too. A body that other keys have says nothing.
func (w *answerOwners) mixUp(ix *index, a *attempt, o replaySource) (got, of *attempt) {
	if a.body == o.body {
		return nil, nil
	}
	if w.byBody == nil {
		w.byBody = map[uint64][]*attempt{}
		for _, sc := range ix.scopes {
			for i := range sc.attempts() {
				if b := &sc.attempts()[i]; b.acked() {
					w.byBody[b.body] = append(w.byBody[b.body], b)
				}
			}
		}
	}
	own := a.op.scope
	for _, got := range []*attempt{a, o.attempt} {
		if got == nil || slices.ContainsFunc(w.byBody[got.body], func(b *attempt) bool { return b.op.scope.key != own.key }) {
			continue
		}
		for _, b := range w.byBody[got.body] {
			if b.op.scope.user != own.user {
				return got, b
			}
		}
	}
	return nil, nil
}

// replaySource is an answer that a replay may repeat.
type replaySource struct {
	status  int16
	body    uint64
	attempt *attempt         // the client saw it
	record  *evidence.Record // or the store kept it
}

// replaySources are, in order of trust: the fresh answers that the client saw; else the stored one; else the first replay, which all
// others must equal. If a key may have run more than once by right, each of its answers counts.
func (s *scope) replaySources() (list []replaySource) {
	for i := range s.attempts() {
		if a := &s.attempts()[i]; a.answer() == contract.AnswerFresh {
			list = append(list, replaySource{status: a.status, body: a.body, attempt: a})
		}
	}
	if len(list) > 0 && s.rulesApply() {
		return list
	}
	for _, r := range s.records {
		if r.Body != "" && r.Code != 0 {
			list = append(list, replaySource{status: int16(r.Code), body: bodyHash([]byte(r.Body)), record: r})
		}
	}
	if a := s.any(contract.AnswerReplay); a != nil && (len(list) == 0 || !s.rulesApply()) {
		list = append(list, replaySource{status: a.status, body: a.body, attempt: a})
	}
	return list
}

// wrongReplay is the counterexample of a replay that differs from the original. header says which header differs; "" if none does.
func (s *scope) wrongReplay(a *attempt, o replaySource, header string) (v violation) {
	what, status := header+" of", o.status
	if o.attempt != nil {
		status = o.attempt.received
	}
	switch {
	case a.body != o.body:
		what = "with another body than"
	case header != "":
	case a.status != o.status:
		what = fmt.Sprintf("with code %d instead of %d of", a.received, status)
	}
	v = s.violation(fmt.Sprintf("%s was replayed to operation %d %s the original.", s, a.op.id, what), o.attempt, a)
	v.Expected, v.Seen = number(status), number(a.received)
	if o.record != nil {
		v.Rows = rowsOf(recordRow(o.record))
		v.Expected += " " + shorten(o.record.Body)
	}
	return v
}
