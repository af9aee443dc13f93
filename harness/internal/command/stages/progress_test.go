package stages

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
)

func TestTheEndOfARouteIsToldWithItsResult(t *testing.T) {
	var told []string
	test := &Test{o: Options{Tell: func(line string) { told = append(told, line) }}}
	repeats := combined.Result{Stages: []combined.Stage{{Name: "check", Fits: true, Repeats: []string{"orders"}}}}
	test.tellEndOf(combined.Route{Title: "POST /orders"}, repeats, 1, 3)
	test.tellEndOf(combined.Route{Title: "POST /refunds"}, notReached(), 2, 3)
	want := []string{"POST /orders: has no key, and does its work again (1 of 3 routes)", "POST /refunds: inconclusive (2 of 3 routes)"}
	if !slices.Equal(told, want) {
		t.Errorf("%q, want %q", told, want)
	}
}
