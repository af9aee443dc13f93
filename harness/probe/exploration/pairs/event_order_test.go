package pairs

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestWebhooksAreAskedAboutIfTheirOrderDecidesAState(t *testing.T) {
	loan := func(state string, added bool) serial.Row {
		return serial.Row{Table: "loans", ID: "4", Added: added, Values: map[string]string{"id": "4", "state": state}}
	}
	lastWins := func(last string) []serial.Row { return []serial.Row{loan("open", false), loan(last, true)} }
	history := func(last string) []serial.Row { return []serial.Row{loan(last, true)} }
	for name, c := range map[string]struct {
		rows         func(last string) []serial.Row
		file         target.Target
		events, asks bool
	}{
		"the last event wins":    {lastWins, target.Target{}, true, true},
		"only a new row differs": {history, target.Target{}, true, false},
		"they are no webhooks":   {lastWins, target.Target{}, false, false},
		"the file has answered":  {lastWins, target.Target{Untested: []string{"event-order"}}, true, false},
	} {
		group := requestGroup{x: &Pairs{Searcher: search.New(rig.Idle())}, names: []string{"lent", "returned"}, events: c.events}
		group.x.Bed = &testbed.Testbed{Target: c.file}
		for _, order := range [][]int{{0, 1}, {1, 0}, {0, 1}, {1, 0}} {
			group.orders.Add(serial.End{Order: order, Answers: []serial.Answer{{Status: 200}, {Status: 200}}, Rows: c.rows(group.names[order[1]])})
		}
		asked := group.askAboutOrder()
		if (len(asked) > 0) != c.asks || c.asks && !strings.Contains(asked[0].Text, "delivers its events in any order") {
			t.Errorf("%s: %+v", name, asked)
		}
	}
}
