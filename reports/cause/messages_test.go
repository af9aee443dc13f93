package cause

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestTheCauseOfACrashPointNamesWhatBecameOfTheMessage(t *testing.T) {
	var (
		deliver   = schedule.Step{Store: "sqs", Role: schedule.Delivers, SQL: "DELIVER from in"}
		automatic = schedule.Step{Store: "sqs", Role: schedule.Delivers, SQL: "DELIVER from in", Writes: true}
		ack       = schedule.Step{Store: "sqs", Role: schedule.Acknowledges, SQL: "ACK to in", Writes: true}
		publish   = schedule.Step{Store: "sqs", Role: schedule.Publishes, SQL: "PUBLISH to out", Writes: true}
		book      = schedule.Step{Kind: schedule.Statement, SQL: "INSERT INTO ledger VALUES (1)", Writes: true}
	)
	for _, c := range []struct {
		steps            []schedule.Step
		at, executions   int
		invariant, cause string
	}{
		{[]schedule.Step{deliver, book, ack}, 3, 2, "at-most-once", "committed step 2 (INSERT ledger). Its acknowledgement was lost, and the second delivery"},
		{[]schedule.Step{deliver, book, publish, ack}, 3, 2, "at-most-once", "It failed before its acknowledgement, and the second delivery"},
		{[]schedule.Step{deliver, ack, book}, 3, 0, "acked-durable", "acknowledged the message in step 2. The fault kept step 3 (INSERT ledger)"},
		{[]schedule.Step{automatic, book}, 1, 0, "acked-durable", "Turn automatic acknowledgement off"},
		{[]schedule.Step{automatic, book}, 2, 0, "acked-durable", "Turn automatic acknowledgement off"},
		{[]schedule.Step{deliver, publish, book, ack}, 3, 1, "at-most-once", "published a message in step 2, before"},
	} {
		point := schedule.CrashPoint{Step: c.at, Fault: "kill-server", Tries: 2}
		point.Outcome = schedule.Outcome{Executions: c.executions, Violated: []schedule.Violation{{Invariant: c.invariant}}}
		if got := OfCrash(c.steps, point).String(); !strings.Contains(got, c.cause) {
			t.Errorf("the cause is %q, want %q in it", got, c.cause)
		}
	}
}

func TestAnEarlyAcknowledgementIsAlsoTheCauseIfTheNextDeliverySendsIt(t *testing.T) {
	steps := []schedule.Step{
		{Store: "sqs", Role: schedule.Delivers, SQL: "DELIVER from in"},
		{Store: "sqs", Role: schedule.Acknowledges, SQL: "ACK to in", Writes: true},
		{Kind: schedule.Statement, SQL: "INSERT INTO ledger VALUES (1)", Writes: true},
	}
	point := schedule.CrashPoint{Step: 2, Fault: "kill-server", Tries: 2, Saw: "lost", Final: "done"}
	point.Outcome.Violated = []schedule.Violation{{Invariant: "acked-durable"}}
	if got := OfCrash(steps, point).String(); !strings.Contains(got, ackLast) {
		t.Errorf("the cause is %q", got)
	}
}

func TestAnEarlyAcknowledgementIsTheCauseWhereverTheFaultStrikes(t *testing.T) {
	var (
		deliver = schedule.Step{Store: "sqs", Role: schedule.Delivers, SQL: "DELIVER from in"}
		ack     = schedule.Step{Store: "sqs", Role: schedule.Acknowledges, SQL: "ACK to in", Writes: true}
		publish = schedule.Step{Store: "sqs", Role: schedule.Publishes, SQL: "PUBLISH to out", Writes: true}
		book    = schedule.Step{Kind: schedule.Statement, SQL: "INSERT INTO ledger VALUES (1)", Writes: true}
		count   = schedule.Step{Kind: schedule.Statement, SQL: "INSERT INTO counts VALUES (1)", Writes: true}
		early   = []schedule.Step{deliver, ack, book, publish}
		late    = []schedule.Step{deliver, book, publish, ack, count}
	)
	for _, c := range []struct {
		steps         []schedule.Step
		at            int
		fault, advice string
	}{
		{early, 1, "kill-postgres", ackLast},
		{early, 2, "kill-postgres", ackLast},
		{early, 2, "cut-beside-message", ackLast},
		{early, 3, "cut-before", ackLast},
		{early, 4, "cut-before", ackAfterPublishing},
		{late, 2, "cut-before", requeue},
		{late, 3, "cut-before", publishFromOutbox},
	} {
		lost := schedule.Violation{Invariant: "acked-durable", Published: c.steps[c.at-1].Role == schedule.Publishes}
		point := schedule.CrashPoint{Step: c.at, Fault: c.fault, Saw: "done", Outcome: schedule.Outcome{Violated: []schedule.Violation{lost}}}
		if got := OfCrash(c.steps, point).Advice; got != c.advice {
			t.Errorf("%s at %s: the advice is %q, want %q", c.fault, c.steps[c.at-1].SQL, got, c.advice)
		}
	}
}
