package model

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestACrashPointNamesNoKeyOfAnotherOperation(t *testing.T) {
	const other = "b8488999-4129-43dd-8330-54ff0e58834b"
	set := "SET done:" + other + " 1"
	point := schedule.CrashPoint{Step: 2, Kind: schedule.Statement, SQL: set, Fault: "cut-before", Tries: 2}
	point.Outcome = schedule.Outcome{Executions: 2, Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
	f := crashFindings(schedule.CrashResult{Points: []schedule.CrashPoint{point}, Steps: []schedule.Step{
		{Kind: schedule.Statement, SQL: "INSERT INTO usage VALUES (1)", Writes: true},
		{Kind: schedule.Statement, Store: schedule.Redis, SQL: set, Writes: true},
	}}, contract.WordsOf(false))[0]
	for _, text := range []string{f.Fault, f.Cause} {
		if strings.Contains(text, other) || !strings.Contains(text, "SET done:*") {
			t.Errorf("%q", text)
		}
	}
}
