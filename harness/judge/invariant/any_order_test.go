package invariant_test

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// endWithPlan is a run of two events that change the plan of a subscription.
func endWithPlan(plan string, order ...int) serial.End {
	return serial.End{
		Order:   order,
		Answers: []serial.Answer{{Status: 200}, {Status: 200}},
		Rows:    []serial.Row{{Table: "plans", ID: "1", Added: true, Values: map[string]string{"plan": plan}}},
	}
}

func TestAnyOrderDemandsTheSameRowsOfEachSerialOrder(t *testing.T) {
	for name, c := range map[string]struct {
		afterLateEvent  string
		anyOrder, fails bool
	}{
		"the older event is ignored":     {"pro", true, false},
		"the older event overwrites":     {"basic", true, true},
		"the file allows either outcome": {"basic", false, false},
	} {
		var orders serial.Orders
		for range 2 {
			orders.Add(endWithPlan("pro", 0, 1))
			orders.Add(endWithPlan(c.afterLateEvent, 1, 0))
		}
		end := endWithPlan("pro")
		end.AnyOrder = c.anyOrder
		_, found := invariant.JudgeSerial(&orders, end, []string{"older", "newer"})
		if (len(found) > 0) != c.fails {
			t.Errorf("%s: got %+v", name, found)
		}
		for _, v := range found {
			if v.Invariant != invariant.Serializable || !strings.Contains(v.Sentence, "depends on the order") {
				t.Errorf("%s: got %+v", name, v)
			}
		}
	}
}
