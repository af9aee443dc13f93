package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestAnAnswerIsComparedWithThoseToRepetitions(t *testing.T) {
	refused := []effect.Window{
		{Kind: effect.Fresh, Key: "first-key", Status: 201, Answer: `{"id": 1}`},
		{Kind: effect.Repetition, Key: "first-key", Status: 409, Answer: `{"error": "first-key is used", "request": "a1"}`},
		{Kind: effect.Repetition, Key: "first-key", Status: 409, Answer: `{"error": "first-key is used", "request": "b2"}`},
	}
	replayed := []effect.Window{{Kind: effect.Repetition, Status: 200, Answer: `{}`}}
	unsteady := []effect.Window{{Kind: effect.Repetition, Status: 409, Answer: `{}`}, {Kind: effect.Repetition, Status: 200, Answer: `{}`}}
	for name, c := range map[string]struct {
		controls []effect.Window
		status   int
		body     string
		want     bool
	}{
		"the same, for its own key": {refused, 409, `{"error": "other-key is used", "request": "c3"}`, true},
		"other words":               {refused, 409, `{"error": "idempotency_previous_failed", "request": "c3"}`, false},
		"another status":            {refused, 422, `{"error": "other-key is used", "request": "c3"}`, false},
		"no answer":                 {[]effect.Window{{Kind: effect.Repetition}}, 0, ``, false},
		"a success":                 {replayed, 200, `{}`, false},
		"repetitions that differ":   {unsteady, 409, `{}`, false},
		"no repetition":             {refused[:1], 409, `{}`, false},
	} {
		if got := AnswersLikeRepetition(c.controls, "other-key", c.status, []byte(c.body)); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
