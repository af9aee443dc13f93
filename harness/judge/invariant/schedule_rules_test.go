package invariant

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestAScheduleIsJudgedByTheRulesOfARun(t *testing.T) {
	for invariant, mistake := range map[string]func(s *story, first int64){
		"at-most-once":      func(s *story, first int64) { s.execute(first) },
		"order-audit-match": func(s *story, _ int64) { s.set.Audits = s.set.Audits[:0] },
		"nothing-unclaimed": func(s *story, _ int64) { s.set.Records = s.set.Records[:0] },
		"retention":         func(s *story, _ int64) { s.set.Records[0].ExpiresUS -= time.Hour.Microseconds() },
		"replay-audited":    func(s *story, first int64) { s.ask(first, 100, 101, contract.AnswerReplay) },
		"legal-transitions": func(s *story, first int64) { s.ask(first, 100, 101, contract.AnswerInFlight) },
		"recovers":          func(s *story, _ int64) { s.stuck(s.order(k2, "b"), "lost") },
		"replay-fidelity": func(s *story, first int64) {
			s.ask(first, 100, 101, contract.AnswerReplay)
			s.attempt(1).Body = []byte(`{"idempotency_replayed": true, "order": "another"}`)
		},
	} {
		t.Run(invariant, func(t *testing.T) {
			for _, broken := range []bool{false, true} {
				s := newStory()
				first := s.order(k1, "a")
				s.ask(first, 0, 10, contract.AnswerFresh)
				s.execute(first)
				s.record(first, "completed")
				if broken {
					mistake(s, first)
				}
				facts := ScheduleFacts{Key: k1, Operations: s.ops, Events: s.events, Evidence: s.set, Recovery: time.Second}
				judged := schedule.Outcome{Violated: JudgeSchedule(s.in.Contract, nil, facts).Violated}
				if judged.Breaks(invariant) != broken {
					t.Errorf("with the mistake: %v, but these are violated: %+v", broken, judged.Violated)
				}
			}
		})
	}
}
