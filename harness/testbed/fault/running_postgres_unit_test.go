package fault

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// A lock on a table of the handlers' is no outage of the key store.
func TestALockOnAnotherTableStrikesTheHandlers(t *testing.T) {
	f := Fault{Spec: Spec{Kind: "postgres-table-lock", Table: "accounts"}.complete(), kind: postgresTableLock}
	if e := f.event(history.FaultBegan, 0); e.Total || !strings.HasPrefix(e.On, "database") {
		t.Errorf("total %t, on %q", e.Total, e.On)
	}
}

// What works on the tables cannot do so while another fault keeps it from them.
func TestFaultsThatUseTheDatabaseAndOnesThatDenyItAreKeptApart(t *testing.T) {
	second := time.Second
	cleanup, lock := Spec{Kind: "command", Run: "cleanup", For: second}, Spec{Kind: "postgres-table-lock", For: second}
	readOnly, kill := Spec{Kind: "postgres-read-only", For: second}, Spec{Kind: "postgres-kill", For: second}
	hang := Spec{Kind: "path-hang", For: second, On: Store}
	for _, pair := range [][2]Spec{
		{cleanup, lock},
		{cleanup, readOnly},
		{lock, kill},
		{lock, readOnly},
		{readOnly, kill},
		{lock, lock},
		{{Kind: "records-expire", For: second}, readOnly},
	} {
		for _, specs := range [][]Spec{{pair[0], pair[1]}, {pair[1], pair[0]}} {
			if err := ValidateAll(specs); err == nil || !strings.HasPrefix(err.Error(), "faults[1]: it overlaps faults[0]") {
				t.Errorf("%s beside %s: %v", specs[1].Kind, specs[0].Kind, err)
			}
		}
		pair[1].At = second
		if err := ValidateAll(pair[:]); err != nil {
			t.Errorf("apart in time: %v", err)
		}
	}
	for _, specs := range [][]Spec{{hang, lock}, {hang, readOnly}, {{Kind: "provider-down", For: second}, readOnly}} {
		if err := ValidateAll(specs); err != nil {
			t.Errorf("%s beside %s: %v", specs[0].Kind, specs[1].Kind, err)
		}
	}
	if err := ValidateAll([]Spec{{Kind: "postgres-read-only", For: second, Replica: 1}}); err == nil {
		t.Error("a server is read-only for one replica")
	}
}
