package evidence

import "testing"

func TestAmountsAndDatesAreReadAsServicesWriteThem(t *testing.T) {
	for text, want := range map[string]float64{
		"70.50": 70.5, "$1,000,000.25": 1000000.25, "-$5.00": -5, "826.00 EUR": 826, "1.200,50 €": 1200.5, "USD 7": 7,
		"1970-01-11": 10, "Sun, 11 Jan 1970 00:00:00 GMT": 10, "1 mon 2 days": 32,
		"NaN": 0, "INV 17": 0, "1,2,3": 0, "": 0, // no amounts
	} {
		if got, _, ok := AmountOrTime(text); got != want || ok != (want != 0) {
			t.Errorf("%q is %v (%v), want %v", text, got, ok, want)
		}
	}
}
