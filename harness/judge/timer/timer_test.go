package timer

import (
	"fmt"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func added(table, row string) effect.Change {
	return effect.Change{Store: effect.Postgres, Table: table, New: []byte(row)}
}

func updated(table, format string, from, to any) effect.Change {
	return effect.Change{Store: effect.Postgres, Table: table, Row: "7", Old: fmt.Appendf(nil, format, from), New: fmt.Appendf(nil, format, to)}
}

// ticks puts each list of changes a minute after the one before.
func ticks(lists ...[]effect.Change) []effect.Window {
	windows := make([]effect.Window, 19)
	for i, changes := range lists {
		windows[12*i] = effect.Window{Kind: effect.Tested, Changes: changes}
	}
	return windows
}

func tick(changes ...effect.Change) []effect.Window { return ticks(changes) }

// sentBy lets some processes share the write, beside a clock whose second process is a guess.
func sentBy(processes ...string) func(*Facts) {
	return func(f *Facts) { f.Twinned, f.Shared = []string{"clock"}, []Write{{"INSERT", processes}} }
}

func TestOnlyWorkThatTwoProcessesHaveBothDoneFails(t *testing.T) {
	const request = `{"account": 7, "cents": %d}`
	var (
		credit = added("credits", `{"account": 7, "cents": 450}`)
		note   = added("notes", `{"account": 7}`)
		paid   = updated("orders", `{"state": %q}`, "open", "paid")
		call   = effect.Change{Store: effect.Calls, Table: "POST /payouts", New: []byte(`{}`)}
		once   = []effect.Change{credit}
	)
	balance := func(from, to int) effect.Change { return updated("accounts", `{"balance": %d}`, from, to) }
	nested := func(from, to int) effect.Change { return updated("users", `{"wallet": {"cents": %d}}`, from, to) }
	twice, out, in, other := []effect.Change{credit, credit}, balance(900, 450), balance(0, 450), paid
	other.Row = "8"
	for name, c := range map[string]struct {
		single, usual []effect.Window
		change        func(*Facts)
		exit          int
	}{
		"no timer":               {tick(), tick(), nil, result.ExitPassed},
		"one credit":             {tick(credit), tick(credit), nil, result.ExitPassed},
		"two entries for each":   {tick(credit, credit), tick(credit, credit), nil, result.ExitPassed},
		"one more tick":          {tick(credit), ticks(once, once), nil, result.ExitPassed},
		"the same state twice":   {tick(paid), tick(paid, paid), nil, result.ExitPassed},
		"a number that is set":   {tick(balance(0, 31)), tick(balance(0, 47)), nil, result.ExitPassed},
		"two credits":            {tick(credit), tick(credit, credit), nil, result.ExitFailed},
		"a balance rises twice":  {tick(balance(0, 450)), tick(balance(0, 450), balance(450, 900)), nil, result.ExitFailed},
		"a document falls twice": {tick(nested(1000, 550)), tick(nested(1000, 100)), nil, result.ExitFailed},
		"doubled at each tick":   {ticks(once, once), ticks(twice, twice), nil, result.ExitFailed},
		"one of two is doubled":  {tick(balance(0, 450), balance(450, 550)), tick(balance(0, 450), balance(450, 900), balance(900, 1000)), nil, result.ExitFailed},
		"one transfer":           {tick(out, in), tick(out, in), nil, result.ExitPassed},
		"two transfers":          {tick(out, in), tick(out, in, out, in), nil, result.ExitFailed},
		"parts of a backlog":     {tick(paid, credit), tick(paid, credit, other, credit), nil, result.ExitInconclusive},
		"rows without an amount": {tick(note), tick(note, note), nil, result.ExitInconclusive},
		"no reference":           {tick(), tick(credit, credit), nil, result.ExitInconclusive},
		"no write of both":       {tick(credit), tick(credit, credit), func(f *Facts) { f.Shared = nil }, result.ExitInconclusive},
		"a store was not read":   {tick(), tick(), func(f *Facts) { f.Effects.Missing = []string{"why"} }, result.ExitInconclusive},
		"a guessed worker":       {tick(credit), tick(credit, credit), sentBy("clock 1", "clock 2"), result.ExitInconclusive},
		"servers beside it":      {tick(credit), tick(credit, credit), sentBy("server 1", "server 2", "clock 2"), result.ExitFailed},
		"declared work":          {tick(note), tick(note, note), func(f *Facts) { f.Effects.Declared.Once = []string{"notes"} }, result.ExitFailed},
		"a declared log":         {tick(note), tick(note, note), func(f *Facts) { f.Effects.Declared.NotCompared = []string{"notes"} }, result.ExitPassed},
		"a payment":              {tick(call), tick(call, call), func(f *Facts) { f.Effects.Declared.OnceCalls = []string{call.Table} }, result.ExitFailed},
	} {
		f := Facts{Request: fmt.Sprintf(request, 450), Single: c.single, Usual: c.usual, Shared: []Write{{"INSERT", []string{"a", "b"}}}}
		for _, cents := range []int{120, 730} {
			body := fmt.Sprintf(request, cents)
			fresh := effect.Window{Kind: effect.Fresh, Request: body, Changes: []effect.Change{added("orders", body)}}
			f.Effects.Controls = append(f.Effects.Controls, fresh, effect.Window{Kind: effect.Repetition})
		}
		if c.change != nil {
			c.change(&f)
		}
		if got := f.Judge(); got.Exit() != c.exit {
			t.Errorf("%s: exit code %d, want %d: %+v", name, got.Exit(), c.exit, got)
		}
	}
}
