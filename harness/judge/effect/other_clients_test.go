package effect

import (
	"slices"
	"testing"
)

func TestOnlyWholeRequestsOfOthersHideTheCountOfCalls(t *testing.T) {
	ride, audit := Change{Store: Postgres, Table: "rides"}, Change{Store: Postgres, Table: "audits"}
	charge := Change{Store: Calls, Table: "POST /charges"}
	for name, c := range map[string]struct {
		fresh, idle []Change
		want        []string
	}{
		"a load generator":            {[]Change{ride, audit, charge}, []Change{ride, audit, charge}, []string{charge.Table}},
		"a worker that charges again": {[]Change{ride, audit, charge}, []Change{audit, charge}, nil},
		"a timer without a call":      {[]Change{ride, charge}, []Change{ride}, nil},
		"a request that only calls":   {[]Change{charge}, []Change{charge}, nil},
	} {
		got := CallsOfOtherClients([]Window{{Kind: Fresh, Changes: c.fresh}, {Kind: Idle, Changes: c.idle}})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
