package run

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

func TestARequestIsDeniedOnlyIfAFinalRefusalIsTheLastWord(t *testing.T) {
	type attempt struct {
		sent, status int
		answer       contract.Answer
	}
	lost, busy := attempt{10, 0, contract.AnswerUnknown}, attempt{50, 409, contract.AnswerInFlight}
	failed := attempt{100, 409, contract.AnswerPreviousFailed}
	for name, c := range map[string]struct {
		attempts    []attempt
		alreadyPaid bool
		want        bool
	}{
		"the key has failed":            {attempts: []attempt{lost, busy, failed}, want: true},
		"a duplicate has succeeded":     {attempts: []attempt{lost, failed, {101, 201, contract.AnswerFresh}}},
		"a later attempt got no answer": {attempts: []attempt{lost, failed, {200, 0, contract.AnswerUnknown}}},
		"an error came beside it":       {attempts: []attempt{{98, 503, contract.AnswerFailed}, failed}},
		"the key is still in progress":  {attempts: []attempt{lost, busy}},
		"the server has timed out":      {attempts: []attempt{{100, 408, contract.AnswerRejected}}},
		"it may mean already paid":      {attempts: []attempt{lost, {100, 400, contract.AnswerRejected}}, alreadyPaid: true},
	} {
		var h heard
		for _, a := range c.attempts {
			sent := history.Attempt{SentNS: int64(a.sent), DoneNS: int64(a.sent + 5)}
			h.note(&contract.Contract{MayRefuseDuplicates: c.alreadyPaid}, &sent, a.answer, a.status)
		}
		if got := h.isDenied(); got != c.want {
			t.Errorf("%s: denied is %v", name, got)
		}
	}
}
