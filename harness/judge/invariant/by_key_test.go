package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// judgeByKey judges a story whose rows name neither an operation nor an execution, as with target/orderserver/by-key.yaml.
func (s *story) judgeByKey(invariant string) verdict.Finding {
	for i := range s.set.Orders {
		s.set.Orders[i].Operation = 0
		s.set.Orders[i].Execution = ""
	}
	for _, rows := range [][]evidence.Audit{s.set.Audits, s.set.Replays} {
		for i, row := range rows {
			rows[i] = evidence.Audit{ID: row.ID, User: row.User, Endpoint: row.Endpoint, Key: row.Key, Action: row.Action}
		}
	}
	return findingOf(Judge(s.input()), invariant)
}

func TestRowsThatNameOnlyTheirKeyStillShowEachMistake(t *testing.T) {
	for invariant, mistake := range map[string]func(s *story, first int64){
		"replay-audited": func(s *story, first int64) {
			s.ask(first, 100, 101, contract.AnswerReplay)
		},
		"order-audit-match": func(s *story, _ int64) {
			again := s.set.Audits[0]
			again.ID = s.nextRow()
			s.set.Audits = append(s.set.Audits, again)
		},
		"mismatch-rejected": func(s *story, _ int64) {
			s.ask(s.order(k1, "a"), 100, 101, contract.AnswerMismatch)
		},
		"scope-isolated": func(s *story, _ int64) {
			s.ask(s.op(k1, 4, "checkout", "b"), 100, 101, contract.AnswerMismatch)
		},
		"legal-transitions": func(s *story, first int64) {
			s.ask(first, 5, 6, contract.AnswerStale)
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
				found := s.judgeByKey(invariant)
				if (found.Status == result.Violated) != broken {
					t.Errorf("with the mistake: %v, but the status is %v: %s", broken, found.Status, found.Why)
				}
			}
		})
	}
}
