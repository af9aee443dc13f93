package evidence

import "testing"

func TestChangesOfALargeSumAreCompared(t *testing.T) {
	balance := Sum{Table: "accounts", Column: "balance"}
	for _, large := range []float64{0, 999.99, 4e12, -4e12} {
		before, after := large+0.01, large+0.01-12*668.1234
		totals := Totals{balance: after}
		if !totals.Equal(balance, after-before, -12*668.1234, 12) || totals.Equal(balance, after-before, -11*668.1234, 12) {
			t.Errorf("%v: changed by %v", large, after-before)
		}
	}
}
