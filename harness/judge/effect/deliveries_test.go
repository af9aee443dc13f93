package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestARowThatOnlyOneOrderOfDeliveriesAddsAgainIsADuplicate(t *testing.T) {
	const event, asked, later = `"amount": 5`, `"amount": 5, "asked": true`, `"amount": 6, "asked": true`
	for _, c := range []struct {
		name        string
		byRequest   string // the values of its row
		eventAlways bool   // it also adds its row after the request
		convicted   bool
	}{
		{"the request does not find the row of the event", asked, false, true},
		{"each delivery has its own row in every order", asked, true, false},
		{"the rows say different things", later, false, false},
	} {
		now, id := time.Now(), 0
		window := func(kind effect.Kind, key, values string) effect.Window {
			w := effect.Window{Kind: kind, Key: key, End: now}
			if id++; values != "" {
				w.Changes = []effect.Change{{
					Store: effect.Postgres, Table: "refunds", Row: fmt.Sprint(1000 + id),
					New: fmt.Appendf(nil, `{"id": %d, "refund": "re_%s", %s}`, 1000+id, key, values),
				}}
			}
			return w
		}
		deliver := func(names [2]string, key, first, other string) effect.Deliveries {
			return effect.Deliveries{
				Names: names, First: window(effect.Fresh, key, first),
				Again: window(effect.Repetition, key, ""), Other: window(effect.Repetition, key, other),
			}
		}
		afterRequest := map[bool]string{true: event}[c.eventAlways]
		found := effect.Classify(effect.Facts{Started: now, Deliveries: []effect.Deliveries{
			deliver([2]string{"event", "request"}, "first-key", event, c.byRequest),
			deliver([2]string{"request", "event"}, "second-key", c.byRequest, afterRequest),
		}}).Controls()
		if len(found.Differences) != 1 || len(found.Effects()) == 1 != c.convicted {
			t.Errorf("%s: %+v", c.name, found.Differences)
		}
	}
}
