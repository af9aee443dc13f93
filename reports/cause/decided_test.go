package cause

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// inLockStep lets two requests take turns at each statement. The reads with these numbers, from 1, differ in turn.
func inLockStep(t *testing.T, invariant string, statements []string, skipsWrite bool, differing ...int) *schedule.Schedule {
	var lines, turns []string
	for _, sql := range statements {
		lines = append(lines, "1"+sql, "2"+sql)
	}
	s := play(invariant, lines...)
	for actor := range 2 {
		var reads []string
		for _, n := range differing {
			step := 2*n - 1 + actor
			read := s.Steps[step-1].Ended[0].Read
			values, _ := json.Marshal(read)
			reads = append(reads, fmt.Sprintf(`{"step": %d, "other_rows": %t, "values": %s}`, step, read == nil, values))
		}
		turns = append(turns, fmt.Sprintf(`{"actor": %d, "skips_write": %t, "reads": [%s]}`, actor, skipsWrite, strings.Join(reads, ",")))
	}
	if err := json.Unmarshal([]byte("["+strings.Join(turns, ",")+"]"), &s.InTurn); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTheCauseNamesTheReadThatDiffersInTurn(t *testing.T) {
	const (
		state    = " SELECT state FROM chores => state = due"
		finish   = " UPDATE chores SET state = $1 => state = finished"
		count    = " SELECT count(*) FROM cards => count = 0"
		card     = " INSERT INTO cards VALUES ($1)"
		rights   = " SELECT id FROM grants => SELECT 0"
		grant    = " INSERT INTO grants VALUES ($1)"
		credit   = " SELECT credit FROM users => credit = 0"
		atomic   = " UPDATE users SET credit = credit + $1"
		stock    = " SELECT stock FROM items => stock = 5"
		setStock = " UPDATE items SET stock = $1 => stock = 4"
	)
	for name, c := range map[string]struct {
		schedule *schedule.Schedule
		step     int
	}{
		"a count that is not sent in turn": {inLockStep(t, twice, []string{state, count, card, finish}, true, 1), 1},
		"a count that differs too":         {inLockStep(t, twice, []string{state, count, card, finish}, true, 1, 2), 1},
		"a count that is the check":        {inLockStep(t, twice, []string{state, count, card, finish}, true, 2), 3},
		"a query for permissions":          {inLockStep(t, twice, []string{rights, state, grant, finish}, true, 2), 3},
		"an atomic update of the work":     {inLockStep(t, "serializable", []string{credit, state, atomic, finish}, true, 1, 2), 3},
		"an atomic update beside a lost one": {
			inLockStep(t, "serializable", []string{credit, stock, atomic, setStock}, false, 1, 2), 3,
		},
	} {
		if got := OfSchedule(c.schedule); !slices.Equal(got.Steps, []int{c.step, c.step + 1}) {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestNoReadIsBlamedIfNoneDiffersInTurn(t *testing.T) {
	if got := OfSchedule(inLockStep(t, twice, []string{look, order}, false)); !strings.HasPrefix(got.Facts, "Both requests committed the same writes") {
		t.Error(got)
	}
	pair := inLockStep(t, "serializable", []string{look, order}, false)
	pair.Actors = []string{"POST /hold", "POST /sell"}
	if got := OfSchedule(pair); got.Facts != "" {
		t.Error(got)
	}
}

func TestACrashPointNamesOnlyTheWritesThatAreMissingAtTheEnd(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+claim, "1"+debit, "1"+order, "1 UPDATE accounts SET seen = $1", "1 INSERT INTO logs VALUES ($1)").Steps {
		steps = append(steps, taken.Step)
	}
	for harms, want := range map[string]string{
		"lost accounts.seen":     "Missing at the end: step 4 (UPDATE accounts).",
		"lost logs; lost orders": "Missing at the end: step 3 (INSERT orders), step 5 (INSERT logs).",
		"lost work":              "Not done: step 2 (UPDATE accounts), step 3 (INSERT orders), step 4 (UPDATE accounts), and later writes to logs.",
	} {
		outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "acked-durable", Harms: harms}}}
		got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: "cut-before", Outcome: outcome})
		if got.Facts != "Done before the fault: step 1 (INSERT keys). "+want {
			t.Errorf("%s: %s", harms, got.Facts)
		}
	}
}
