package invariant

import (
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAnErasureThatMissedTheRequestsProvesNoRace(t *testing.T) {
	for name, c := range map[string]struct {
		at, user int64
		status   int
		want     result.Status
	}{
		"during the request":    {50, 4, http.StatusPaymentRequired, result.Held},
		"after the request":     {150, 4, http.StatusPaymentRequired, result.Inconclusive},
		"before it was let in":  {50, 4, http.StatusUnauthorized, result.Inconclusive},
		"of somebody who rests": {50, 5, http.StatusPaymentRequired, result.Inconclusive},
	} {
		s := newStory()
		s.ask(s.order(k1, "a"), 10, 100, contract.AnswerRejected)
		s.attempt(0).Status = c.status
		s.note(c.at, history.Note{Kind: history.NoteErased, User: c.user})
		in := s.input("erasure")
		RaceErasure(&in)
		got := findingOf(Judge(in), "erasure")
		if got.Status != c.want {
			t.Errorf("%s: %v (%s), want %v", name, got.Status, got.Why, c.want)
		}
	}
}
