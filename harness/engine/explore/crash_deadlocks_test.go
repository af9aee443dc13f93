package explore

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestEachWriteAfterTheFirstOfATransactionGetsADeadlock(t *testing.T) {
	const write = "UPDATE t SET n = 1"
	request := []string{write, write, "BEGIN", "SELECT 1", write, "SELECT 1", write, write, write, "COMMIT", "BEGIN", write, "COMMIT"}
	for store, code := range map[schedule.Store]string{schedule.Postgres: "40P01", schedule.MySQL: "1213"} {
		var steps []namedStep
		names := newNamer()
		for _, sql := range request {
			steps = append(steps, names.take(schedule.Step{Store: store, Kind: schedule.Statement, SQL: sql, Writes: strings.HasPrefix(sql, "UPDATE")}))
		}
		faults := append(WireFaults(), Deadlocks(WireFaults())...)
		planned := []plannedPoint{{fault: Fault{Name: code}, step: 7}, {fault: Fault{Name: "cut-before"}, step: 8}}
		var got []string
		for _, p := range planDeadlocks(steps, faults, planned) {
			got = append(got, fmt.Sprint(p.fault.Name, " at ", p.step))
		}
		if want := []string{code + " at 6", code + " at 8"}; !slices.Equal(got, want) {
			t.Errorf("the points are %q, want %q", got, want)
		}
	}
}

func TestOnlyTheEndsOfALoopGetErrorsAndSwitches(t *testing.T) {
	const turns = 50
	insert := schedule.Step{Store: schedule.Postgres, Kind: schedule.Statement, SQL: "INSERT INTO lines VALUES ($1)", Writes: true, InTransaction: true}
	var c crash
	var points []plannedPoint
	var switches []int
	run, actor := scheduleRun{stage: &Stage{loops: shape{times: map[string]int{textOf(insert): turns}}}}, new(actorState)
	for n := range turns {
		c.named, points = append(c.named, namedStep{Step: insert}), append(points, plannedPoint{step: n})
		step := insert
		if run.sampleTurn(actor, &step); !step.InLoop {
			switches = append(switches, n)
		}
	}
	var struck []int
	for _, p := range c.withoutMiddleTurns(points) {
		struck = append(struck, p.step)
	}
	if want := []int{0, 1, 48, 49}; !slices.Equal(struck, want) || !slices.Equal(switches, want) || len(c.result.NotChecked) != 1 {
		t.Errorf("errors at %v, switches at %v, want %v; not checked: %q", struck, switches, want, c.result.NotChecked)
	}
}
