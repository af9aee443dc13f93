package duty

import (
	"fmt"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestDutiesFollowFromWhatAnExecutionDoes(t *testing.T) {
	one, two := []string{"orders"}, []string{"orders", "mails"}
	for want, e := range map[string]Execution{
		"[]":                       {},
		"[retry race]":             {Effects: one},
		"[retry race failure job]": {Effects: two, HasJob: true},
		"[retry race takeover]":    {Effects: one, ClaimEnds: true},
		"[retry race neighbour]":   {Effects: one, Consumes: true},
		"[pair]":                   {Effects: two, Repeats: true, Shared: "stock"},
	} {
		var kinds []Kind
		for _, d := range Of(e) {
			kinds = append(kinds, d.Kind)
		}
		if fmt.Sprint(kinds) != want {
			t.Errorf("%+v has %v, want %s", e, kinds, want)
		}
	}
}

func TestATransactionJoinsEffectsAndEachStoreNeedsAStep(t *testing.T) {
	row := []byte(`{"n": 1}`)
	fresh := effect.Window{Kind: effect.Fresh, Changes: []effect.Change{
		{Store: effect.Postgres, Tx: "1", Table: "log", Row: "1", New: row},
		{Store: effect.Postgres, Tx: "2", Table: "orders", Row: "1", New: row},
		{Store: effect.Postgres, Tx: "2", Table: "stock", Row: "1", Old: []byte(`{"n": 2}`), New: row},
		{Store: effect.Calls, Table: "POST /pay at BANK", New: row},
	}}
	ledger := result.Ledger{{Place: "log", Account: result.AccountDeclared}}
	for _, place := range []string{"orders", "stock.n", "POST /pay at BANK"} {
		ledger = append(ledger, result.Entry{Place: place, Account: result.AccountCompared})
	}
	got := Effects(effect.Facts{Controls: []effect.Window{fresh}}, ledger)
	if !slices.Equal(got, []Effect{{effect.Postgres, "orders", "stock"}, {effect.Calls, "POST /pay at BANK", ""}}) {
		t.Fatalf("got %v", got)
	}
	sources := Sources{effect.Postgres: {schedule.Postgres, true}, effect.Calls: {Steps: schedule.HTTP}}
	steps := []schedule.Step{{Store: schedule.Postgres, Footprint: schedule.WriteFootprint("public.orders")}, {Store: schedule.HTTP}}
	if sources.Reaches(steps[:1], got) || !sources.Reaches(steps, got) {
		t.Error("only steps in both stores reach these effects")
	}
	steps[0].Footprint = schedule.WriteFootprint("public.outbox").Union(schedule.Reading("public.orders"))
	if sources.Reaches(steps, got) {
		t.Error("no step writes orders")
	}
}

func TestAnObstacleExplainsOneDutyAndAddsNone(t *testing.T) {
	for _, row := range obstacles {
		e := Execution{Effects: []string{"orders"}, Obstacles: []Obstacle{row.is}}
		if got := Of(e); len(got) != 2 {
			t.Errorf("%s adds a duty that does not apply: %v", row.is, got)
		}
		e.ClaimEnds, e.Consumes, e.HasTimers, e.Shared = true, true, true, "stock"
		e.LeftTo, e.Delays = []string{"mailer"}, []string{"queue"}
		for _, d := range Of(e) {
			if d.Status != Open || (d.Why == row.why) != (d.Kind == row.blocks) {
				t.Errorf("%s: %v", row.is, d)
			}
		}
	}
}
