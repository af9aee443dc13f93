package model

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// probeCauses end the sentence that says how a request differed from the first one under its key, and give advice.
var probeCauses = map[contract.Situation]string{
	contract.OtherRequest: "and the service did not refuse the request. Store a hash of the whole request with the key, and compare it.",
	contract.SimilarKey:   "and the service treated both keys as one. Store the whole key, and compare it exactly.",
	contract.OtherUser:    "and the service answered as if the first user had sent it. Make the user a part of the unique key.",
	contract.DifferentRequest: "and the service treated the request as a duplicate. " +
		"Make this a part of the unique key, or of the hash that is stored with it.",
	contract.Respelled: "and the service treated it as another request. Compare the parsed values, and not the bytes.",
}

// provenCause is a cause that the requests and answers of the counterexample show; "" if they do not.
func (m Mistake) provenCause() string {
	if e := m.Explored(); e != nil && e.Cause != NoCause {
		return e.Cause
	}
	told := m.Example().AttemptsToShow()
	if len(told) == 0 {
		return ""
	}
	first, last := told[0], told[len(told)-1]
	probes := func(s contract.Situation) bool {
		return last.Operation.Spelling == s.Probe() && (m.Finding.Invariant == s.Invariant() || slices.Contains(m.Also, s.Invariant()))
	}
	asMismatch := last.Answer == "mismatch"
	switch {
	case m.Example().Shared:
		return "Requests share state, such as a variable outside the handler or an object from a pool. Keep the values of a request in that request."
	case m.Finding.Invariant == "replay-fidelity" && answersTwoUsers(told):
		return "Two users sent the same key, and got the same answer. Make the user a part of the key under which answers are stored."
	case m.Finding.Invariant == "replay-fidelity" && len(told) == 2:
		return replayCause(first, last)
	case m.Finding.Invariant == "at-most-once":
		return m.repeatedCall()
	case probes(contract.KeyMissing) && asMismatch:
		return "The service treated the missing key as a used one. Refuse a request without a key before you look it up."
	case probes(contract.Corrected) && len(told) == 2 && first.Status == last.Status && bytes.Equal(first.Body, last.Body):
		return "The corrected request got the refusal of the first one again. Compare the request first, or do not store refusals."
	}
	for s, ending := range probeCauses {
		// The service takes a request for another one if it answers from its store, or refuses it as a mismatch.
		confused := asMismatch || s != contract.Respelled && slices.Contains([]string{"done", "replay", "fresh"}, last.Class)
		if probes(s) && confused && (s != contract.OtherRequest || !asMismatch) {
			differs := map[contract.Situation]string{contract.OtherUser: "the user is different"}[s]
			return wording.Capitalize(cmp.Or(last.Operation.Differs, differs, "the body is different")) + ", " + ending
		}
	}
	return ""
}

func answersTwoUsers(told []Attempt) bool {
	return slices.ContainsFunc(told, func(a Attempt) bool {
		return slices.ContainsFunc(told, func(b Attempt) bool { return a.Operation.User != b.Operation.User && bytes.Equal(a.Body, b.Body) })
	})
}

func replayCause(first, replay Attempt) string {
	part := "headers"
	switch {
	case first.Status != replay.Status:
		part = "status"
	case !bytes.Equal(first.Body, replay.Body):
		part = "body"
	}
	return cause.OfReplay(part).String()
}

// repeatedCall explains several calls or charges for one key.
func (m Mistake) repeatedCall() string {
	e := m.Example()
	if !slices.ContainsFunc(e.Rows, isOfProvider) {
		return ""
	}
	if len(e.Attempts) == 1 && e.More+e.Missing == 0 {
		return "There was only one request, so the service repeated the call itself, such as in a transaction that it ran again. " + sameCallKey
	}
	return "The service made the call more than once, and the other service carried out each. " + sameCallKey
}

const sameCallKey = "Give every call for one key the same idempotency key for the other service. If it accepts none, record the call before you make it."
