package contract

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Meanings say how to read answers whose status does not tell how the request ended. The zero value takes each status as
// it was recorded, as a sender of webhooks does.
type Meanings struct {
	Undeclared string  `json:"undeclared,omitempty"` // ByControls, or other answers are read by their status alone
	Success    []Match `json:"success,omitempty"`
	Refusal    []Match `json:"refusal,omitempty"`
	TryAgain   []Match `json:"try_again,omitempty"`

	SuccessOrError []Match `json:"success_or_error,omitempty"` // after a fault, only the work tells which

	VaryingHeaders  []string `json:"varying_headers,omitempty"`
	ReplayedHeaders []string `json:"replayed_headers,omitempty"`

	Controls map[string][]shape  `json:"controls,omitempty"` // what successes look like, by route; see Contract.Learn
	Executed map[string]executed `json:"executed,omitempty"` // the same, without the answers to repetitions

	// ClaimsMayExpire says that the service answers completed keys with success, and that its file does not state how
	// long a key may stay in progress.
	ClaimsMayExpire bool `json:"claims_may_expire,omitempty"`
	// InProgress are the bodies of refusals that a search has seen pass: an identical request was at work, and both
	// succeeded in the end. The facts of one crash point cannot show that.
	InProgress []string `json:"in_progress,omitempty"`
}

// longestUnstatedClaim is how long a client waits for a claim of unknown lifetime. Many last a minute or 90 seconds.
const longestUnstatedClaim = 100 * time.Second

// RecoveryAfterFault is Recovery for keys whose requests a fault or a client that hangs up may have stopped.
func (c Contract) RecoveryAfterFault() time.Duration {
	if c.Meanings.ClaimsMayExpire && c.Recovery > 0 {
		return max(c.Recovery, longestUnstatedClaim)
	}
	return c.Recovery
}

// ByControls reads undeclared answers by their status, if they look like the answers to undisturbed requests.
const ByControls = "controls"

// Received is an answer as the service sent it.
type Received struct {
	Route   string // whose controls apply; "" for none
	Status  int
	Marked  bool     // as a replay
	Headers []string // see HeaderLines
	Body    []byte
}

func (a Received) header(name string) string {
	for _, line := range a.Headers {
		if found, value, _ := strings.Cut(line, ": "); strings.EqualFold(found, name) {
			return value
		}
	}
	return ""
}

// Reading is what an answer means.
type Reading struct {
	Answer Answer
	Status int  // the status that says the same in HTTP. It is for rules: people are shown the one that was received
	Error  bool // it is unclear, but its protocol says that it is no success
}

// Read returns the meaning of an answer. Clients use it to decide whether to retry, and the judge reads the recorded
// answer again.
func (c *Contract) Read(a Received) Reading {
	status := a.Status
	switch m := &c.Meanings; m.declared(a) {
	case AnswerDone:
		if !Success(status) {
			status = http.StatusOK
		}
	case AnswerRejected:
		if status/100 != 4 {
			return Reading{Answer: AnswerRejected, Status: http.StatusUnprocessableEntity}
		}
		if !c.Classify(status, a.Marked, a.Body).Final() {
			return Reading{Answer: AnswerRejected, Status: status}
		}
	case AnswerTryAgain:
		if status < http.StatusInternalServerError && status != http.StatusTooManyRequests {
			status = http.StatusConflict
		}
		return Reading{Answer: AnswerTryAgain, Status: status}
	default:
		if m.Undeclared == ByControls && status == http.StatusOK {
			status = cmp.Or(streamedStatus(a.Body), status)
		}
		if m.Undeclared == ByControls && m.asksToComeAgain(a) {
			return Reading{Answer: AnswerTryAgain, Status: http.StatusConflict}
		}
		if m.Undeclared == ByControls && Success(status) && !m.looksLikeSuccess(a) {
			return Reading{Answer: AnswerUnclear, Status: http.StatusConflict, Error: HasProtocolError(a.Body)}
		}
	}
	return Reading{Answer: c.Classify(status, a.Marked, a.Body), Status: status}
}

// RateLimited reports whether an answer is a 429 to which the target file gives no meaning.
func RateLimited(status int, means Answer) bool {
	return status == http.StatusTooManyRequests && (means == AnswerFailed || means == AnswerUnknown)
}

// declared is the meaning of the match with the most conditions; AnswerUnknown if none matches.
func (m *Meanings) declared(a Received) (answer Answer) {
	most := 0
	look := func(list []Match, means Answer) {
		for _, match := range list {
			if n := match.conditions(); n > most && match.matches(a) {
				answer, most = means, n
			}
		}
	}
	look(m.TryAgain, AnswerTryAgain)
	look(m.Refusal, AnswerRejected)
	look(m.Success, AnswerDone)
	return answer
}

// asksToComeAgain reports whether a route that usually finishes its work has answered 202 with Retry-After.
func (m *Meanings) asksToComeAgain(a Received) bool {
	controls := m.Controls[a.Route]
	mayAccept := func(s shape) bool { return s[promptPart] == part{} }
	return a.Status == http.StatusAccepted && a.header("Retry-After") != "" && len(controls) > 0 && !slices.ContainsFunc(controls, mayAccept)
}

func (m *Meanings) looksLikeSuccess(a Received) bool {
	if IsProtocolError(a.Body) {
		return false
	}
	controls := m.Controls[a.Route]
	if len(controls) == 0 {
		return true
	}
	parts := partsOf(a)
	return slices.ContainsFunc(controls, func(s shape) bool { return s.fits(parts) })
}

// Question asks for the line of the target file that declares an answer.
func (m *Meanings) Question(a Received) string {
	return fmt.Sprintf("it is not known what an answer with status %d means. If it tells the client to try again, write "+
		"answers: {try_again: [%s]}; otherwise write success or refusal in place of try_again", a.Status, m.propose(a))
}

// Declaration is the value of the field answers that gives an answer a meaning: success, refusal or try_again.
func (m *Meanings) Declaration(a Received, meaning string) string {
	return fmt.Sprintf("{%s: [%s]}", meaning, m.propose(a))
}

// Accepts is Allows for an answer that was received with one status, and may be read as another. A row cannot name a
// status below 400 as that of a refusal, so there the meaning counts.
func (p Promise) Accepts(received int, read Reading) bool {
	switch {
	case p.Allows(read.Status), Success(read.Status) != (p.Does == Refuses) && p.Allows(received):
		return true
	case p.Does != Refuses || received >= http.StatusBadRequest:
		return false
	}
	switch p.Situation {
	case SameInFlight, StoreUnreachable:
		return read.Answer == AnswerTryAgain
	case OtherInFlight:
		return read.Answer == AnswerTryAgain || read.Answer == AnswerRejected
	}
	return read.Answer == AnswerRejected
}
