package serial

import (
	"encoding/base64"
	"fmt"
	"testing"
)

func TestATextThatIsSignedWithTheSecondFailsNoPair(t *testing.T) {
	signed := func(second int) string { return fmt.Sprintf("eyJ1c2VyIjo3fQ:%d:c2lnbmF0dXJl", second) }
	end := func(token, cents string, order ...int) End {
		return End{Order: order, Answers: []Answer{{Status: 200}, {Status: 200}}, Rows: []Row{
			{Table: "a", ID: "1", Values: map[string]string{"token": signed(0), "cents": "100"}},
			{Table: "a", ID: "1", Added: true, Values: map[string]string{"token": token, "cents": cents}},
		}}
	}
	var o Orders
	for _, second := range []int{1, 1, 2, 2, 2, 2, 2, 2} {
		o.Add(end(signed(second), "80", 0, 1))
		if _, _, varies := o.FindVaryingRuns(); varies {
			t.Fatalf("the runs differ in second %d", second)
		}
	}
	if _, found := o.Match(end(signed(3), "80")); !found {
		t.Error("a later signature matches no order")
	}
	if _, found := o.Match(end(signed(3), "90")); found {
		t.Error("a lost update beside it matches an order")
	}
}

func TestTokensAreComparedWithoutTheirTimes(t *testing.T) {
	signed := func(user string, second int) string {
		claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"sub":%q,"iat":%d}`, user, 1_800_000_000+second))
		return Timeless(map[string]string{"": fmt.Sprint("Bearer eyJhbGciOiJIUzI1NiJ9.", claims, ".mac", second)})[""]
	}
	if first := signed("a", 1); first != signed("a", 2) || first == signed("b", 1) {
		t.Error(first, signed("a", 2), signed("b", 1))
	}
}

func TestAStampIsKnownByItsRunsAndNotByItsLength(t *testing.T) {
	for _, prefix := range []string{"sig:x", "courier-of-the-northern-district-"} {
		for runs, isStamp := range map[string]bool{"1122": true, "1212": false, "1111": false} {
			end := func(n rune, order ...int) End {
				row := Row{Table: "a", ID: "1", Added: true, Values: map[string]string{"code": prefix + string(n)}}
				return End{Order: order, Answers: []Answer{{Status: 200}}, Rows: []Row{row}}
			}
			var o Orders
			for _, n := range runs {
				o.Add(end(n, 0))
			}
			if _, found := o.Match(end('3')); found != isStamp {
				t.Errorf("%s in the runs %s: a new value matches: %t", prefix, runs, found)
			}
		}
	}
}
