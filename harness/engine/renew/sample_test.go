package renew

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/service"
)

func TestAnEqualAnswerIsAMarkOnlyOfARepetitionThatLeavesWorkOut(t *testing.T) {
	var token, later service.Answer
	token.Body, later.Body = []byte("issued at 12:00:00"), []byte("issued at 12:00:01")
	if repetitionMark(nil, token, token) != repetitionMark(nil, token, later) {
		t.Error("the clock has changed the mark of a log-in")
	}
	order := marks{{table: "orders"}: true}
	if repetitionMark(order, token, token) == repetitionMark(order, token, later) {
		t.Error("a replay has the mark of another answer")
	}
}
