package effect_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Each request adds an order. The tick has followed request 5, and the trial has request 6.
func TestOnlyWhatATickHasShownIsSetAside(t *testing.T) {
	type changes = []effect.Change
	order := func(n int, state string) effect.Change {
		c := newRow("orders", 70+n, fmt.Sprint("operation-", n))
		c.New = fmt.Appendf(nil, `{"id": %d, "of": "operation-%d", "state": %q}`, 70+n, n, state)
		return c
	}
	mark := func(tx string, n int, state string) effect.Change {
		c := order(n, state)
		c.Tx, c.Old = tx, order(n, "new").New
		return c
	}
	credit := func(tx string) effect.Change {
		old, now := []byte(`{"points": 100}`), []byte(`{"points": 110}`)
		return effect.Change{Store: effect.Postgres, Tx: tx, Table: "members", Row: "7", Old: old, New: now}
	}
	again := func(tx string, n int) effect.Change {
		c := order(n+20, "new")
		c.Tx = tx
		return c
	}
	window := func(kind effect.Kind, n int, more changes) effect.Window {
		w := ordered(kind, n)
		w.Changes = slices.Concat(changes{order(n, "new")}, more)
		return w
	}
	together := changes{mark("a", 5, "credited"), credit("a")}
	apart := changes{mark("a", 5, "credited"), credit("b")}
	for name, c := range map[string]struct {
		tick, trial changes
		explained   bool
	}{
		"no tick was seen":        {nil, changes{mark("a", 6, "credited"), credit("a")}, false},
		"one transaction":         {together, changes{mark("a", 6, "credited"), credit("a")}, true},
		"a batch":                 {together, changes{mark("a", 2, "credited"), mark("a", 6, "credited"), credit("a")}, true},
		"a claim, then its work":  {apart, changes{mark("a", 2, "credited"), credit("b"), mark("c", 6, "credited"), credit("d")}, true},
		"a race credits":          {together, changes{credit("r")}, false},
		"it does beside a tick":   {together, changes{credit("r"), mark("a", 6, "credited"), credit("a")}, false},
		"it credits like a tick":  {apart, changes{credit("r")}, false},
		"it does so beside one":   {apart, changes{credit("r"), mark("a", 6, "credited"), credit("b")}, false},
		"the tick claims nothing": {changes{credit("a")}, changes{credit("r")}, false},
		"another state":           {together, changes{mark("a", 6, "cancelled"), credit("a")}, false},
		"it spares new orders":    {changes{mark("a", 1, "cancelled")}, changes{mark("r", 6, "cancelled")}, false},
		"it takes an old one":     {changes{mark("a", 1, "cancelled")}, changes{mark("a", 2, "cancelled")}, true},
		"it repeats the work":     {changes{mark("a", 5, "done"), again("a", 5)}, changes{mark("a", 6, "done"), again("a", 6)}, false},
	} {
		f := effect.Facts{Started: time.Unix(1e9, 0), Ticks: []effect.Window{window(effect.Tick, 5, c.tick)}}
		for n := range 3 {
			f.Controls = append(f.Controls, window(effect.Fresh, n, nil), ordered(effect.Repetition, n))
		}
		trial := window(effect.Tested, 6, c.trial)
		trial.Done = 1
		if got := effect.Classify(f).Compare(trial).Differences; (len(got) == 0) != c.explained {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
