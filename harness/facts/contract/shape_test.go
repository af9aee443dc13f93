package contract

import "testing"

func TestAnErrorWithStatus200ContradictsTheFirstSuccess(t *testing.T) {
	t.Parallel()
	var c Contract
	for _, tc := range []struct {
		first, later string
		want         bool
	}{
		{`{"edit": {"id": 2}}`, `{"error": {"code": "slow-down"}}`, true},
		{`{"ok": true, "id": 2}`, `{"ok": false, "why": "slow down"}`, true},
		{`{"edit": {"id": 2}}`, `{"edit": {"id": 3, "warning": "long"}}`, false},
		{`{"id": 2, "first": true}`, `{"id": 3, "first": false}`, false},
		{`{"orders": {"a1": {"n": 1}}}`, `{"orders": {"b2": {"n": 1}}}`, false},
		{`{"a1": "paid"}`, `{"b2": "paid"}`, false},
		{`order a`, `order b`, false},
		{`{}`, `{"id": 3}`, false},
	} {
		if got := c.Contradicts(Received{Status: 200, Body: []byte(tc.first)}, Received{Status: 200, Body: []byte(tc.later)}); got != tc.want {
			t.Errorf("%s after %s: got %v", tc.later, tc.first, got)
		}
	}
}

func TestATokenMayChangeAlthoughBothControlsHadTheSame(t *testing.T) {
	t.Parallel()
	answer := func(body string) Received { return Received{Status: 200, Body: []byte(body)} }
	control := answer(`{"name": "ann", "token": "eyJhbGciOiJI.eyJleHAi1.a1b2"}`)
	for body, want := range map[string]bool{
		`{"name": "ann", "token": "eyJhbGciOiJI.eyJleHAi2.c3_de_f4"}`: true,
		`{"name": "ann", "error": "busy"}`:                            false,
	} {
		if got := newShape(control, control).fits(partsOf(answer(body))); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}

func TestOnlyAnUnusual202WithRetryAfterAsksToComeAgain(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		usual   int
		headers []string
		want    bool
	}{{201, []string{"Retry-After: 2"}, true}, {201, nil, false}, {202, []string{"Retry-After: 2"}, false}} {
		c := Contract{Meanings: Meanings{Undeclared: ByControls}}
		c.Learn(Received{Status: tc.usual, Body: []byte(`{"id": 1}`)}, Received{Status: tc.usual, Body: []byte(`{"id": 2}`)})
		read := c.Read(Received{Status: 202, Headers: tc.headers, Body: []byte(`{"id": 3}`)})
		if (read.Answer == AnswerTryAgain) != tc.want {
			t.Errorf("%+v: it is read as %v", tc, read.Answer)
		}
	}
}
