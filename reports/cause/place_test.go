package cause

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestRepeatedWorkIsPlacedAtTheWritesOfItsTable(t *testing.T) {
	steps := []schedule.Step{
		{SQL: `SELECT * FROM "orders" /*file='pay.js:1'*/`},
		{SQL: `INSERT INTO "orders_log" VALUES (1) /*file='pay.js:2'*/`, Writes: true},
		{SQL: `INSERT INTO "orders" VALUES (1) /*file='pay.js:3'*/`, Writes: true},
	}
	for table, want := range map[string]string{"orders": "In the code: pay.js:3.", "mails": "In the code: pay.js:2, pay.js:3."} {
		if got := Where(PlacesOfRepeated(steps, []string{table})); got != want {
			t.Errorf("%s: %s", table, got)
		}
	}
}
