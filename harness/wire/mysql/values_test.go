//go:build live

package mysqlwire_test

import (
	"fmt"
	"testing"

	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// firstRows is a controller that sends the first row of each step.
type firstRows struct {
	script
	rows chan string
}

func (f *firstRows) Ended(_ *mysqlwire.Step, o mysqlwire.Outcome) { f.rows <- fmt.Sprint(o.Row()) }

func TestAnOutcomeHasTheFirstRowOfAQueryAndOfAPreparedStatement(t *testing.T) {
	f := &firstRows{rows: make(chan string, 16)}
	db := open(t, follow(t, f))
	const columns = "SELECT -7 AS cents, NULL AS state, 'paid' AS word"
	for query, args := range map[string][]any{columns: nil, columns + ", now() AS at, ? + 0e0 AS share": {1}} {
		if _, err := db.Exec(query, args...); err != nil {
			t.Fatal(err)
		}
		got := ""
		for len(f.rows) > 0 {
			got = <-f.rows
		}
		if got != "[{cents -7} {state NULL} {word paid}]" {
			t.Errorf("%s: %s", query, got)
		}
	}
}
