package contract

import (
	"encoding/json"
	"strings"
)

// Answer is the meaning of one HTTP answer under the contract. The zero value is an answer that the contract does not know.
type Answer string

// The answers of section 4 of the contract document.
const (
	AnswerUnknown        Answer = ""
	AnswerFresh          Answer = "fresh"           // 2xx without the replay marker
	AnswerReplay         Answer = "replay"          // 2xx with the replay marker
	AnswerMismatch       Answer = "mismatch"        // the key was used with another request
	AnswerInFlight       Answer = "in-flight"       // the first request still runs
	AnswerPreviousFailed Answer = "previous-failed" // the first request failed
	AnswerStale          Answer = "stale"           // the first request was abandoned; its record is retired
	AnswerMalformed      Answer = "malformed"       // the key is not a UUID
	AnswerStoreDown      Answer = "store-down"      // refused because the key store is out
	AnswerGated          Answer = "gated"           // refused by a closed gate
	AnswerRejected       Answer = "rejected"        // another 4xx: the action was refused, or the request was bad
	AnswerFailed         Answer = "failed"          // another 5xx: the action failed, or its outcome is not known

	// The answers of a service that does not mark replays, or does not say what its errors mean.
	AnswerDone    Answer = "done"    // 2xx, fresh or a replay
	AnswerRefused Answer = "refused" // 4xx: the action was refused, or the key is in use

	AnswerTryAgain Answer = "try-again" // declared: the client has to ask again, and the action may be done or not
	AnswerUnclear  Answer = "unclear"   // it has the status of a success, does not look like one, and is not declared
)

// Final reports whether another request under the key would get the same result, so that a client can stop.
func (a Answer) Final() bool {
	switch a {
	case AnswerFresh, AnswerReplay, AnswerDone, AnswerMismatch, AnswerPreviousFailed, AnswerMalformed, AnswerRejected:
		return true
	}
	return false
}

// Rule recognises one answer. Empty fields match anything.
type Rule struct {
	Answer Answer `json:"answer"`
	Status int    `json:"status,omitempty"` // exact code; 0 with Class set matches the class
	Class  int    `json:"class,omitempty"`  // see Class
	Error  string `json:"error,omitempty"`  // value of the JSON body's "error"
	Reason string `json:"reason,omitempty"` // value of the JSON body's "reason"
	Replay *bool  `json:"replay,omitempty"` // whether the replay marker header was set
}

// Classify returns the meaning of an answer: that of the first rule that matches. marked says whether the answer has the header that marks replays.
func (c Contract) Classify(status int, marked bool, body []byte) Answer {
	var refusal struct{ Error, Reason string }
	if status >= 400 {
		parsed := refusal                 // only this copy is on the heap, so that a success allocates nothing
		_ = json.Unmarshal(body, &parsed) // other formats leave both empty
		refusal = parsed
	}
	for i := range c.Answers {
		r := &c.Answers[i]
		if (r.Status == 0 || r.Status == status) &&
			(r.Class == 0 || r.Class == Class(status)) &&
			(r.Error == "" || strings.EqualFold(r.Error, refusal.Error)) &&
			(r.Reason == "" || r.Reason == refusal.Reason) &&
			(r.Replay == nil || *r.Replay == marked) {
			return r.Answer
		}
	}
	return AnswerUnknown
}
