package serial

import (
	"fmt"
	"testing"
)

// purchase has the numbers of one request, counted from the first of its run.
type purchase struct{ order, payment, paidOrder, answered int64 }

// shop numbers its orders and its payments, and never goes back.
type shop struct {
	orders, payments int64
	format           string
}

func (s *shop) run(order []int, purchases ...purchase) End {
	e := End{Order: order, Drawn: []Drawn{
		{"a", []string{"orders.id"}, s.orders, s.orders + 1, false}, {"b", []string{"payments.id"}, s.payments, s.payments + 1, false},
	}}
	for user, p := range purchases {
		text := func(n int64) string { return fmt.Sprintf(s.format, n) }
		add := func(table string, values map[string]string) {
			values["user"] = fmt.Sprint(user)
			e.Rows = append(e.Rows, Row{Table: table, ID: values["id"], Added: true, Values: values})
		}
		add("orders", map[string]string{"id": text(s.orders + p.order)})
		add("payments", map[string]string{"id": text(s.payments + p.payment), "order": text(s.orders + p.paidOrder)})
		add("audit", map[string]string{"type": "order", "of": text(s.orders + p.order)})
		add("audit", map[string]string{"type": "payment", "of": text(s.payments + p.payment)})
		add("audit", map[string]string{"type": "account", "of": "9"})
		e.Answers = append(e.Answers, Answer{Status: 201, Values: map[string]string{"id": text(s.orders + p.answered)}})
	}
	s.orders += 2
	s.payments += 2
	return e
}

func TestNumbersOfSequencesAreComparedByStructureWhateverTheirSize(t *testing.T) {
	first, second := purchase{0, 0, 0, 0}, purchase{1, 1, 1, 1}
	for _, s := range []shop{{1, 1, "%d"}, {1, 2, "%d"}, {5, 70, "%d"}, {500_000, 500_000, "%d"}, {99_994, 3, "%d"}, {1, 1, "NO-%06d"}} {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			var o Orders
			for range 2 {
				o.Add(s.run([]int{0, 1}, first, second))
				o.Add(s.run([]int{1, 0}, second, first))
			}
			if _, _, varies := o.FindVaryingRuns(); varies || len(o.Left()) > 0 {
				t.Errorf("the serial runs vary (%v), or %q are not compared", varies, o.Left())
			}
			for _, c := range []struct {
				name    string
				a, b    purchase
				correct bool
			}{
				{"the later order is paid first", purchase{0, 1, 0, 0}, purchase{1, 0, 1, 1}, true},
				{"one order is paid twice", purchase{0, 0, 1, 0}, second, false},
				{"each pays the other's order", purchase{0, 0, 1, 0}, purchase{1, 1, 0, 1}, false},
				{"one gets the other's id", purchase{0, 0, 0, 1}, second, false},
				{"an old order is paid", purchase{0, 0, -3, 0}, second, false},
			} {
				if _, found := o.Match(s.run(nil, c.a, c.b)); found != c.correct {
					t.Errorf("%s: a serial order matches: %v", c.name, found)
				}
			}
		})
	}
}

func TestNumbersThatEachRunGetsAgainAreComparedByStructure(t *testing.T) {
	run := func(order []int, purchases ...purchase) End {
		e := (&shop{20, 30, "%d"}).run(order, purchases...)
		e.Drawn[0].Reused, e.Drawn[1].Reused = true, true
		return e
	}
	first, second := purchase{0, 0, 0, 0}, purchase{1, 1, 1, 1}
	var o Orders
	for range 2 {
		o.Add(run([]int{0, 1}, first, second))
		o.Add(run([]int{1, 0}, second, first))
	}
	_, crossed := o.Match(run(nil, purchase{0, 1, 0, 0}, purchase{1, 0, 1, 1}))
	_, old := o.Match(run(nil, purchase{0, 0, -3, 0}, second))
	if !crossed || old {
		t.Errorf("the later order may be paid first: %t; an old one may be paid: %t", crossed, old)
	}
}
