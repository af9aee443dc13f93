package serial

import "testing"

func TestHarmsNameWhatNoOrderLeaves(t *testing.T) {
	end := func(order []int, stock, buyer string, mails int) End {
		e := End{Order: order, Answers: []Answer{{Status: 200}, {Status: 200}}, Rows: []Row{
			{Table: "items", ID: "1", Values: map[string]string{"stock": "5", "buyer": "none"}},
			{Table: "items", ID: "1", Added: true, Values: map[string]string{"stock": stock, "buyer": buyer}},
		}}
		for range mails {
			e.Rows = append(e.Rows, Row{Table: "mails", Added: true})
		}
		return e
	}
	var o Orders
	o.Add(end([]int{0, 1}, "3", "ben", 2))
	o.Add(end([]int{1, 0}, "3", "ann", 2))
	for mails, want := range map[int]string{2: "wrong items.stock", 0: "wrong items.stock; wrong mails"} {
		if got := Harms(&o, end(nil, "4", "ann", mails)); got != want {
			t.Errorf("with %d mails: %q", mails, got)
		}
	}
}
