package cause

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestASessionIsNotTheCauseOfOtherHarm(t *testing.T) {
	const load, balance, touch = " SELECT * FROM sessions", " SELECT n FROM accounts", " UPDATE sessions SET data = $1"
	debited := play("serializable", "1"+load, "1"+balance, "2"+load, "2"+balance, "1"+debit, "1"+touch, "2"+debit, "2"+touch)
	debited.Outcome.Serial = &schedule.Comparison{Lines: []schedule.ComparisonLine{{What: "accounts.n"}}}
	if got := OfSchedule(debited); got.Advice != updateOnce || !slices.Equal(got.Steps, []int{2, 4}) {
		t.Errorf("%v at %v", got, got.Steps)
	}
}

func TestTheCauseOfTwoSendersIsTheReadOfTheirReceiver(t *testing.T) {
	const (
		look  = " SELECT id FROM orders => SELECT 0"
		lock  = " SELECT n FROM accounts FOR UPDATE => n = 9"
		read  = " SELECT n FROM accounts => n = 9"
		write = " UPDATE accounts SET n = $1"
	)
	s := play("serializable", "1t"+look, "1t"+lock, "1t"+write, "1t"+read, "2t"+look, "2t"+lock, "2t"+write, "2t"+read,
		"2t"+write, "2t"+order, "2t COMMIT", "1t"+write, "1t"+order, "1t COMMIT")
	s.Actors = []string{"request 1", "request 2 (another from)"}
	got := OfSchedule(s)
	if got.Advice != updateOnce || !slices.Equal(got.Steps, []int{4, 8}) || !slices.Equal(got.Cited, []int{9, 12}) {
		t.Errorf("%v at %v and %v", got, got.Steps, got.Cited)
	}
}

func TestALostUpdateCitesTheWritesThatSetTheNumber(t *testing.T) {
	const read, write = " SELECT n FROM accounts => n = 9", " UPDATE accounts SET n = $1 => n = 10"
	got := OfSchedule(play("serializable", "1"+read, "2"+read, "2"+debit, "2"+write, "1"+debit, "1"+write))
	if !slices.Equal(got.Cited, []int{4, 6}) {
		t.Errorf("%v at %v", got, got.Cited)
	}
}
