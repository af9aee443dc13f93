package flow

import (
	"fmt"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestOnlyTheSameChangeForTheSameObjectIsFound(t *testing.T) {
	update := func(table, id, column, from, to string) effect.Change {
		row := func(value string) []byte { return fmt.Appendf(nil, `{"id": %s, %q: %s}`, id, column, value) }
		return effect.Change{Store: effect.Postgres, Table: table, Row: id, Old: row(from), New: row(to)}
	}
	move := func(order, from, to string, work ...effect.Change) Step {
		return Step{Request: "POST /orders/" + order + "/" + to, Changes: append(work, update("orders", order, "state", `"`+from+`"`, `"`+to+`"`))}
	}
	stock := func(from, to string) effect.Change { return update("stock", "7", "n", from, to) }
	charge := func(key string) effect.Change {
		return effect.Change{Store: effect.Calls, Table: "POST /pay at BANK", New: []byte(`{"key": "` + key + `", "body": {"cents": 5}}`)}
	}
	pack := move("1", "new", "packed", stock("9", "7"), charge("a"), update("wallets", "2", "cents", "20", "15"))
	for name, c := range map[string]struct {
		then Step
		want string
	}{
		"the stock again":        {move("1", "packed", "sent", stock("7", "5")), "stock.n for one row of orders"},
		"the charge again":       {move("1", "packed", "sent", charge("b")), "POST /pay at BANK for one row of orders"},
		"the stock goes back":    {move("1", "packed", "void", stock("7", "9")), ""},
		"another order":          {move("2", "new", "packed", stock("7", "5"), update("wallets", "2", "cents", "15", "10")), ""},
		"its id in another test": {move("1", "new", "sent", stock("9", "7")), ""},
	} {
		got := ""
		for _, twice := range Confirm(Find([]Step{pack, c.then}), nil) {
			got += twice.Name()
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestEachSpellingOfDoubledWorkIsFound(t *testing.T) {
	// Each spelling gives the work of the nth step, or of the nth run of a step.
	payment := func(member string) func(int) effect.Change {
		return func(n int) effect.Change {
			return effect.Change{Table: "payments", Row: fmt.Sprint(n), New: fmt.Appendf(nil, `{"id": %d, "cents": 500, `+member+`}`, n, n)}
		}
	}
	stock := func(form string) func(int) effect.Change {
		return func(n int) effect.Change {
			return effect.Change{Table: "goods", Row: "7", Old: fmt.Appendf(nil, form, 20-2*n), New: fmt.Appendf(nil, form, 18-2*n)}
		}
	}
	for name, c := range map[string]struct {
		work   func(int) effect.Change
		varies bool // between two runs of one step
		want   int
	}{
		"a time as text":       {payment(`"at": "2027-01-02T13:00:0%dZ"`), false, 1},
		"milliseconds":         {payment(`"at": 179889480000%d`), false, 1},
		"a UUID beside the id": {payment(`"ref": "3f2b8c1e-77aa-4c1d-9e55-0a1b2c3d4e5%d"`), true, 1},
		"a UUID that is data":  {payment(`"ref": "3f2b8c1e-77aa-4c1d-9e55-0a1b2c3d4e5%d"`), false, 0},
		"another instalment":   {payment(`"part": %d`), false, 0},
		"a stock in JSON":      {stock(`{"item": {"stock": %d}}`), false, 1},
		"a stock in a text":    {stock(`{"item": "{\"stock\": %d}"}`), false, 1},
	} {
		for _, states := range [][]string{{`"new"`, `"packed"`, `"sent"`}, {"0", "1", "2"}} {
			pack := orderStep("/pack", "", states[0], states[1], c.work(1))
			send := orderStep("/send", "", states[1], states[2], c.work(2))
			again := send
			if c.varies {
				again = orderStep("/send", "", states[1], states[2], c.work(3))
			}
			if got := Confirm(Find([]Step{pack, send}), generatedBy(send, again)); len(got) != c.want {
				t.Errorf("%s, with the states %s: got %+v", name, states, got)
			}
		}
	}
}

func TestACounterIsNoState(t *testing.T) {
	fee := effect.Change{Table: "fees", New: []byte(`{"cents": 5}`)}
	step := func(route, body string, from, to int) Step {
		return orderStep(route, body, fmt.Sprint(from), fmt.Sprint(to), fee)
	}
	for name, c := range map[string]struct {
		first, second Step
		again         []Step
		want          int
	}{
		"one route is told each state": {step("", "n=1", 0, 1), step("", "n=2", 1, 2), nil, 1},
		"one route counts its users":   {step("", "user=1", 0, 1), step("", "user=2", 1, 2), nil, 0},
		"two routes take":              {step("/a", "", 9, 8), step("/b", "", 8, 7), nil, 0},
		"each run adds":                {step("/a", "", 0, 1), step("/b", "", 1, 2), []Step{step("/b", "", 2, 3)}, 0},
	} {
		got := Confirm(Find([]Step{c.first, c.second}), generatedBy(append(c.again, c.second)...))
		if len(got) != c.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func orderStep(route, body, from, to string, work effect.Change) Step {
	order := effect.Change{Table: "orders", Row: "1", Old: []byte(`{"n": ` + from + `}`), New: []byte(`{"n": ` + to + `}`)}
	return Step{Route: route, Request: "POST /orders/1" + route + " " + body, Changes: []effect.Change{order, work}}
}

func generatedBy(runs ...Step) delta.Generated {
	var controls []effect.Window
	for _, run := range runs {
		controls = append(controls, effect.Window{Kind: effect.Fresh, Changes: run.Changes})
	}
	return effect.GeneratedIn(controls)
}
