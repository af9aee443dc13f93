package target

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyTheCallsOfAServiceWithMayBeLostMayBeLost(t *testing.T) {
	const file = `version: 6
start: {command: [app]}
request: {path: /events}
calls:
  BANK_URL: {answers: [{request: POST /transfers}], once: [POST /transfers]}
  CHAT_URL: {answers: [{request: POST /posts}], once: [POST /posts], may_be: lost}
  mail.example: {may_be: lost}
`
	parsed, err := Parse("a.yaml", []byte(file))
	if got := parsed.LosableCalls(); err != nil || !slices.Equal(got, []string{"* at CHAT_URL", "* at mail.example"}) || len(parsed.Calls) != 2 {
		t.Errorf("got %q, %v", got, err)
	}
	_, err = Parse("a.yaml", []byte(strings.Replace(file, "lost", "repeated", 1)))
	if err == nil || !strings.Contains(err.Error(), "calls.CHAT_URL.may_be") {
		t.Errorf("another value: %v", err)
	}
}
