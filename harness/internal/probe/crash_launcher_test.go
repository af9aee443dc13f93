package probe

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

func TestOnePointConfirmsEachFailedCheck(t *testing.T) {
	const doubled, refused = "at-most-once", "someone-succeeds"
	point := func(name string, checks ...string) schedule.CrashPoint {
		p := schedule.WithName(schedule.CrashPoint{}, name)
		for _, check := range checks {
			p.Outcome.Violated = append(p.Outcome.Violated, schedule.Violation{Invariant: check})
		}
		return p
	}
	type points = []schedule.CrashPoint
	for name, c := range map[string]struct {
		points          points
		afterwards      []schedule.Violation
		confirmed, want []string
	}{
		"no finding":             {points: points{point("a")}},
		"only a wrong answer":    {points: points{point("a", refused)}},
		"two checks":             {points: points{point("a"), point("b", refused), point("c", refused), point("d", doubled)}, want: []string{"b", "d"}},
		"one is confirmed":       {points: points{point("a", refused), point("b", doubled)}, confirmed: []string{doubled}, want: []string{"a"}},
		"a point without a name": {points: points{point("a", refused), point("", doubled)}},
		"a check of all rows":    {points: points{point("a", doubled)}, afterwards: point("", "always").Outcome.Violated},
	} {
		got := pointsToConfirm(schedule.CrashResult{Points: c.points, Afterwards: c.afterwards}, c.confirmed)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
