package stages

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
)

func TestARouteThatNeedsNoTestEndsWithItsCheck(t *testing.T) {
	for needless, want := range map[bool]int{true: 1, false: 3} {
		of := &routeTurn{parent: &Test{}, of: &route{Route: combined.Route{Needless: needless}}, checked: func() {}}
		r := &round{Test: &Test{route: of, known: new(calibration.Collector)}}
		l := &lane{agenda: *planned("check:passed explore race")}
		l.turns[0].Fits = true
		r.concludeCheck(t.Context(), l, l.turns[0])
		if got := l.needed(); got != want {
			t.Errorf("needless = %v: %d stages, want %d", needless, got, want)
		}
	}
}
