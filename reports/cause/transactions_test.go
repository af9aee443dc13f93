package cause

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestADeadlockHasItsCause(t *testing.T) {
	for advice, s := range map[string]*schedule.Schedule{
		repeatWhole: play("acked-durable", "1tm"+debit, "1tm"+order, "1m"+order, "1m COMMIT"),
		"":          play("acked-durable", "1tm"+debit, "1tm"+order, "1tm"+debit, "1tm"+order, "1tm COMMIT"),

		join(repeatConflict, lockInOrder): play("someone-succeeds", "1tm"+debit, "1tm"+order, "1r DEL k"),
	} {
		s.Steps[1].Ended[0].Code = "1213"
		s.Steps[len(s.Steps)-1].Answers = []schedule.Answer{{Status: 500}}
		if got := OfSchedule(s); got.Advice != advice {
			t.Errorf("got %q, want the advice %q", got, advice)
		}
	}
}

func TestTheAdviceAtACrashPointFitsItsTransactionsAndJobs(t *testing.T) {
	const missing = "acked-durable"
	for name, c := range map[string]struct {
		of          *schedule.Schedule
		beside      int // the step on a second connection
		fault, want string
		struck      int
	}{
		"beside the transaction": {play(twice, "1 BEGIN", "1"+order, "1t"+debit, "1t COMMIT"), 2, "cut-before", useTransaction, 3},
		"before the transaction": {play(twice, "1"+order, "1 BEGIN", "1t"+debit, "1t COMMIT"), 1, "cut-before", commitTogether, 3},
		"goes on after deadlock": {play(missing, "1t"+debit, "1t"+order, "1t COMMIT"), 0, "1213", repeatWhole, 2},
		"a job never queued":     {play(missing, "1"+order, "1r LPUSH jobs …"), 0, "kill-server", finishInRetry, 2},
		"a job that stops":       {play(missing, "1"+order, "2"+debit), 0, "kill-server", runJobAgain, 2},
		"a job of another store": {play(twice, "1r LPUSH jobs …", "2"+order, "2"+debit), 0, "kill-server", noteWithWork, 3},
		"a job in a table":       {play(twice, "1 INSERT INTO jobs VALUES (1)", "2"+order, "2 DELETE FROM jobs"), 0, "kill-server", finishWithWork, 3},
	} {
		var steps []schedule.Step
		for i, taken := range c.of.Steps {
			if i+1 == c.beside {
				taken.Step.Conn = 2
			}
			steps = append(steps, taken.Step)
		}
		point := schedule.CrashPoint{Step: c.struck, Fault: c.fault, Tries: 2, Saw: "fresh", Final: "fresh", Outcome: c.of.Outcome}
		if c.fault == "kill-server" && steps[c.struck-1].Actor == 0 {
			point.Saw = "lost"
		}
		point.Outcome.Violated[0].Witness = &schedule.Witness{Rows: []history.Row{{Table: "orders"}}}
		if got := OfCrash(steps, point); got.Advice != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestOnlyRequestsThatDoNotOverlapAreInTurn(t *testing.T) {
	inTurn := OfSchedule(play(twice, "1"+look, "1"+order, "2"+look, "2"+order))
	atOnce := OfSchedule(play(twice, "1"+look, "2"+look, "1"+order, "2"+order))
	if !inTurn.InTurn || atOnce.InTurn {
		t.Errorf("%#v\n%#v", inTurn, atOnce)
	}
}

func TestStepsWithARollbackAreNotBlamedForTheSecondRow(t *testing.T) {
	for end, comesLater := range map[string]bool{"ROLLBACK": true, "COMMIT": false} {
		s := play(twice, "1t"+look, "2t"+look, "1t"+order, "2t"+order, "1t COMMIT", "2t "+end)
		s.Outcome.Violated[0].Witness = &schedule.Witness{Rows: []history.Row{{Table: "orders"}}}
		if got := OfSchedule(s); strings.Contains(got.Conclusion, "came after them") != comesLater {
			t.Errorf("%s: %s", end, got)
		}
	}
}
