package contract

import (
	"testing"
)

func TestEachProfileHasARowForEachSituationInOrder(t *testing.T) {
	for _, p := range Profiles {
		if len(p.Rows) != len(Situations) {
			t.Fatalf("%s has %d rows", p.Name, len(p.Rows))
		}
		for i, s := range Situations {
			if p.Rows[i].Situation != s || p.Rows[i].Source == "" || s.Meaning() == "" || len(s.Choices()) == 0 {
				t.Errorf("%s: row %d is %+v", p.Name, i, p.Rows[i])
			}
		}
	}
}

// Otherwise a correct service could be accused.
func TestAStatusWithSeveralMeaningsHasNone(t *testing.T) {
	stripe, _ := FindProfile("stripe")
	c := Spec{Profile: &stripe}.Contract()
	for _, want := range []struct {
		status int
		marked bool
		answer Answer
	}{
		{200, false, AnswerFresh},
		{200, true, AnswerReplay},
		{400, false, AnswerRejected},
		{409, false, AnswerInFlight},
		{402, true, AnswerRejected},
		{500, true, AnswerRejected},
		{500, false, AnswerFailed},
		{307, false, AnswerUnknown},
	} {
		if got := c.Classify(want.status, want.marked, nil); got != want.answer {
			t.Errorf("%d marked %t is %q, want %q", want.status, want.marked, got, want.answer)
		}
	}
	ietf, _ := FindProfile("ietf")
	c = Spec{Profile: &ietf}.Contract()
	if got := c.Classify(422, false, nil); got != AnswerMismatch {
		t.Errorf("422 of the ietf profile is %q", got)
	}
	own := ietf.With(Promise{Situation: AfterRefusal, Does: Refuses, Status: []int{422}})
	if got := (Spec{Profile: &own}).Contract().Classify(422, false, nil); got == AnswerMismatch {
		t.Error("422 means two things, and is taken for a mismatch")
	}
}
