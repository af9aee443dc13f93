package contract

import (
	"net/http"
	"testing"
)

func TestTheBodyOfAReplayMarksItUnderTheADR(t *testing.T) {
	marked := http.Header{"Idempotency-Replayed": {"true"}}
	for name, c := range map[string]struct {
		profile Profile
		header  http.Header
		body    string
		want    bool
	}{
		"the member alone":        {profileADR0138, nil, `{"id": 7, "idempotency_replayed": true}`, true},
		"the header alone":        {profileADR0138, marked, `{"id": 7}`, true},
		"a first answer":          {profileADR0138, nil, `{"id": 7, "idempotency_replayed": false}`, false},
		"the member of a part":    {profileADR0138, nil, `{"note": {"idempotency_replayed": true}}`, false},
		"a profile with a header": {profileStripe, nil, `{"idempotency_replayed": true}`, false},
	} {
		promised := Spec{Profile: &c.profile}.Contract()
		if got := IsMarked(&promised, c.header.Get, []byte(c.body)); got != c.want {
			t.Errorf("%s: marked is %v", name, got)
		}
	}
}
