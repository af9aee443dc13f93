package serial

import "testing"

func endWith(age, balance string, order ...int) End {
	row := Row{Table: "users", ID: "1", Added: true, Values: map[string]string{"age": age, "balance": balance}}
	return End{Order: order, Answers: []Answer{{Status: 200}, {Status: 200}}, Rows: []Row{row}}
}

func TestALostUpdateIsNoDifferenceInConstants(t *testing.T) {
	var o Orders
	o.Add(endWith("3600000", "80", 0, 1))
	o.Add(endWith("3600000", "90", 0))
	if !DiffersInConstants(&o, endWith("3599999", "80")) || DiffersInConstants(&o, endWith("3600000", "90")) {
		t.Error("only the age is the same after each order")
	}
}

func TestASerialRunIsAStrayOnlyIfItsEndDoesNotComeAgain(t *testing.T) {
	const usual, odd = "3600000", "3599999"
	for ages, want := range map[[4]string]bool{{odd, usual, usual, usual}: false, {odd, usual, odd, usual}: true} {
		var o Orders
		for _, age := range ages {
			o.Add(endWith(age, "80", 0, 1))
		}
		if _, _, varies := o.FindVaryingRuns(); varies != want {
			t.Errorf("%v: got %v", ages, varies)
		}
	}
}
