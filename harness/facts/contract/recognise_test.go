package contract

import "testing"

func TestOnlyTwoWordsOfTheADRShowItsProfile(t *testing.T) {
	first := Received{Status: 201, Body: []byte(`{}`)}
	marked := Received{Status: 201, Headers: []string{"Idempotency-Replayed: true"}, Body: []byte(`{}`)}
	refusal := func(status int, code string) Received {
		return Received{Status: status, Body: []byte(`{"error": "` + code + `"}`)}
	}
	for name, c := range map[string]struct {
		first, again, refusal Received
		want                  string
	}{
		"marker and code":   {first, marked, refusal(422, "idempotency_key_body_mismatch"), "adr0138"},
		"its own code":      {first, marked, refusal(422, "payload_differs"), ""},
		"another status":    {first, marked, refusal(409, "idempotency_key_body_mismatch"), ""},
		"no marker":         {first, first, refusal(422, "idempotency_key_body_mismatch"), ""},
		"all are so marked": {marked, marked, refusal(422, "idempotency_key_body_mismatch"), ""},
	} {
		var heard Recognition
		heard.HearReplay(c.first, c.again)
		heard.HearRefusal(c.refusal)
		heard.HearRefusal(c.refusal)
		if got, _ := heard.Profile(); got != c.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
