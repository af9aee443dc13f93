package serial

import (
	"crypto/sha256"
	"fmt"
	"testing"
)

func TestEqualCodesOfEqualIdsAreNoLink(t *testing.T) {
	first, second := purchase{0, 0, 0, 0}, purchase{1, 1, 1, 1}
	for name, c := range map[string]struct {
		source  string // the column of payments from which its code is made
		a, b    purchase
		correct bool
	}{
		"the later order is paid first": {"id", purchase{0, 1, 0, 0}, purchase{1, 0, 1, 1}, true},
		"each names the other's order":  {"order", purchase{0, 0, 1, 0}, purchase{1, 1, 0, 1}, false},
	} {
		s := shop{1, 1, "%d"}
		run := func(order []int, purchases ...purchase) End {
			e := s.run(order, purchases...)
			for _, row := range e.Rows {
				if source := map[string]string{"orders": "id", "payments": c.source}[row.Table]; source != "" {
					row.Values["code"] = fmt.Sprintf("%.12x", sha256.Sum256([]byte(row.Values[source])))
					delete(row.Values, "order")
				}
			}
			return e
		}
		var o Orders
		for range 2 {
			o.Add(run([]int{0, 1}, first, second))
			o.Add(run([]int{1, 0}, second, first))
		}
		if _, found := o.Match(run(nil, c.a, c.b)); found != c.correct {
			t.Errorf("%s: a serial order matches: %v", name, found)
		}
	}
}
