package flow

import (
	"fmt"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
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
		for _, twice := range Find([]Step{pack, c.then}) {
			got += twice.Name()
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
