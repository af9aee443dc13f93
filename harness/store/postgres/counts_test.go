package pgstore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Such a step is the only sign of a far limit on the rows of a table.
func TestAStepSaysWhetherItCountsRows(t *testing.T) {
	all := &interpreter{explorer: step.Explorer{
		Learn:      func(schedule.Footprint, string) {},
		Revise:     func() {},
		SharedPart: func(f schedule.Footprint) schedule.Footprint { return f },
	}}
	all.catalogs.Store(&catalogs{})
	for sql, want := range map[string]bool{
		"SELECT count(*) FROM holds":    true,
		"SELECT COUNT (id) FROM holds":  true,
		"SELECT count FROM holds":       false,
		"SELECT discount(1) FROM holds": false,
	} {
		got, _, _ := (&session{all: all}).describe(stepOf(pgwire.Query, 'I', sql))
		if got.SQL != sql || got.Counts != want {
			t.Errorf("%q: got %+v, want that it counts rows: %v", sql, got, want)
		}
	}
}
