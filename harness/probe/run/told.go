package run

import (
	"net/http"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// heard is what the client of a request was told in the end.
type heard struct {
	success  []byte // the body of its first success
	deniedAt int64  // when the last attempt was sent that was told of a failure for good; 0 for none
	openTill int64  // when the last attempt ended that may have been executed without saying so
}

// note adds an attempt. Its status is 0 if the answer is missing or means nothing certain.
func (h *heard) note(c *contract.Contract, a *history.Attempt, answer contract.Answer, status int) {
	switch {
	case contract.Success(status):
		if h.success == nil {
			h.success = append([]byte{}, a.Body...)
		}
	case contract.Class(status) != 4 || answer == contract.AnswerTryAgain || answer == contract.AnswerFailed:
		h.openTill = max(h.openTill, a.DoneNS)
	case denies(c, answer, status):
		h.deniedAt = max(h.deniedAt, a.SentNS)
	}
}

// isDenied reports whether the failure was the last word. An attempt beside it or after it may have taken the key by right.
func (h *heard) isDenied() bool { return h.success == nil && h.deniedAt > h.openTill }

// denies reports whether a 4xx says for good that the action was not done. "Already paid" does not.
func denies(c *contract.Contract, answer contract.Answer, status int) bool {
	mayBeDone := c.MayRefuseDuplicates || c.Refuses(contract.Repeated, status)
	mayBeFault := status == http.StatusRequestTimeout || c.Refuses(contract.StoreUnreachable, status)
	return answer.Final() && !mayBeDone && !mayBeFault
}

// tell counts what a request was told. spare is the number of executions that it may have had without being done.
func (s *sortedOperations) tell(q *request, spare int) {
	switch {
	case q.attempts == 0:
	case q.succeeded:
		s.told.Spare += spare
		s.told.Sure += min(1, spare)
		s.successes = append(s.successes, q.success)
	case q.isDenied(), q.refused == q.attempts && spare == 0:
		s.told.Denied++
	default:
		s.told.Unclear++
		s.told.Spare += max(1, spare)
	}
}

// addTold gives the traffic what the comparison needs to judge it without the keys of its rows.
func (s sortedOperations) addTold(traffic *effect.Window) {
	traffic.Told = s.told
	if s.told.Denied == 0 {
		return
	}
	for _, body := range s.successes {
		traffic.Successes = append(traffic.Successes, string(body))
	}
}
