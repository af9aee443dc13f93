package duty

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// statusOf is "" for a duty that does not apply.
func statusOf(kind Kind, e Execution) Status {
	e.Effects = []string{"orders"}
	for _, d := range Of(e) {
		if d.Kind == kind {
			return d.Status
		}
	}
	return ""
}

func TestALimitLeavesNoRoomForTheSameMove(t *testing.T) {
	for _, c := range []struct{ old, now, limits string }{
		{`{"n": 1}`, `{"n": 0}`, "n"},
		{`{"n": "9.50"}`, `{"n": "4.50"}`, "n"},
		{`{"n": 2}`, `{"n": 1}`, ""},
		{`{"n": 0}`, `{"n": -5}`, ""},
		{`{"id": 5, "n": 4, "most": 5}`, `{"id": 5, "n": 5, "most": 5}`, "id most"},
		{`{"n": 4, "most": 6}`, `{"n": 5, "most": 6}`, ""},
	} {
		moves := MovesIn("goods", []byte(c.old), []byte(c.now))
		if len(moves) != 1 || strings.Join(moves[0].Limits, " ") != c.limits {
			t.Errorf("%s to %s: %#v", c.old, c.now, moves)
		}
	}
}

func TestAPassThatRestsOnALimitAsksOrSaysSo(t *testing.T) {
	stock, flag := Stock{Place: "a.n", Counted: true}, Stock{Place: "a.n"}
	rising, one := Stock{Place: "a.n", Counted: true, Unproven: true}, Stock{Place: "a.n", SendsOne: true}
	for _, c := range []struct {
		stock   Stock
		raised  Raised
		want    Status
		assumes bool
	}{
		{stock, Held, Done, false},
		{stock, Repeated, Open, true},
		{stock, Raced, Open, true},
		{stock, "", Open, false},
		{stock, Refused, "", true},
		{flag, Repeated, Done, true},
		{flag, "", OutOfReach, false},
		{flag, Raced, Open, true},
		{rising, Held, "", false},
		{rising, Repeated, Open, true},
		{rising, Unfinished, Open, true},
		{rising, "", "", true},
		{rising, Refused, "", true},
		{one, "", Open, false},
		{one, Repeated, Done, true},
	} {
		e := Execution{Stock: c.stock, Shown: Shown{Room: Room{Raised: c.raised}}}
		if got := statusOf(Limit, e); got != c.want || (len(e.Assumptions()) > 0) != c.assumes {
			t.Errorf("%+v: %q, %q", c, got, e.Assumptions())
		}
	}
}

func TestANumberThatIsReadAndThenChangedNeedsARival(t *testing.T) {
	read := []schedule.Step{{Footprint: schedule.Reading("public.goods")}}
	write := []schedule.Step{{Footprint: schedule.WriteFootprint("public.goods")}}
	for n, steps := range [][]schedule.Step{slices.Concat(read, write), slices.Concat(write, read), nil} {
		want := []Status{Open, "", Open}[n]
		e := Execution{Totals: []string{"goods"}, Obstacles: []Obstacle{NoRival}}
		e.Shown = FirstUses(steps, e.Totals)
		if got := statusOf(Pair, e); got != want {
			t.Errorf("%+v: %q, want %q", e.Shown, got, want)
		}
	}
}
