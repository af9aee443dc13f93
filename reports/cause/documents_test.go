package cause

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// onDocuments turns the steps such as "insert payments" into commands of a store without SQL.
func onDocuments(s *schedule.Schedule) *schedule.Schedule {
	for i := range s.Steps {
		step := &s.Steps[i].Step
		verb, collection, _ := strings.Cut(step.SQL, " ")
		if verb == strings.ToLower(verb) {
			step.Store, step.Object, step.Writes = schedule.Other, collection, verb != "find"
			s.Steps[i].Ended[0].Step = *step
		}
	}
	return s
}

func TestLostWorkAfterADocumentGetsAdviceWithoutAKeyStore(t *testing.T) {
	for name, c := range map[string]struct {
		steps        []string
		says, advice string
	}{
		"a write to Redis":  {[]string{"1 insert payments", "1r EVALSHA 1f 9 bull:pay"}, "If that queues a job", finishInRetry},
		"a job with steps":  {[]string{"1 insert payments", "1r LPUSH jobs …", "2 update payments"}, "and its job was never queued", finishInRetry},
		"a second document": {[]string{"1 insert payments", "1 insert receipts"}, "skipped the rest", commitTogether},
		"a key comes first": {[]string{"1r SET key done", "1 insert payments"}, "skipped the rest", markLast},
	} {
		s := onDocuments(play("acked-durable", c.steps...))
		var steps []schedule.Step
		for _, taken := range s.Steps {
			steps = append(steps, taken.Step)
		}
		got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: "kill-server", Tries: 2, Saw: "lost", Final: "done", Outcome: s.Outcome})
		if got.Advice != c.advice || !strings.Contains(got.Conclusion, c.says) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestARaceForADocumentGetsNoRowLock(t *testing.T) {
	got := OfSchedule(onDocuments(play(twice, "1 find products", "2 find products", "2 update products", "1 update products")))
	if got.Advice != updateDocument {
		t.Error(got)
	}
}
