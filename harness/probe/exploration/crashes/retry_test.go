package crashes

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestALostUpdateLeadsAndNotWhatTheRetryAfterItsSuccessDoubles(t *testing.T) {
	active := effect.Difference{Place: effect.Place{Table: "pledges", Column: "status"}, Class: effect.Effect, Existing: true}
	mayCount := effect.Difference{Place: effect.Place{Table: "stats", Column: "n"}, Existing: true}
	noKey := effect.Difference{Place: effect.Place{Table: "keys"}, Class: effect.Effect}
	letter := effect.Difference{Place: effect.Place{Table: "letters"}, Class: effect.Effect, More: true}
	for name, c := range map[string]struct {
		before, after effect.Difference
		hides         bool
	}{
		"a lost update":            {active, letter, true},
		"a lost record of the key": {noKey, letter, false},
		"a loss without a proof":   {mayCount, letter, false},
		"a loss that stays":        {active, active, false},
	} {
		if got := hidesLoss([]effect.Difference{c.before}, []effect.Difference{c.after}); got != c.hides {
			t.Errorf("%s: hidden is %v", name, got)
		}
	}
}

// fakePoint implements retriedPoint. Its differences change with its retry.
type fakePoint struct {
	before, after          []effect.Difference
	lacks, onlyKey, costly bool
	retries                int
}

func (f *fakePoint) lacksWork(context.Context) bool { return f.lacks }

func (f *fakePoint) mayLackOnlyKey(schedule.Outcome) bool { return f.onlyKey }

func (*fakePoint) mayBeLostWork(d effect.Difference) bool { return d.Class == effect.Effect }

func (f *fakePoint) IsCostly(invariant.ScheduleFacts) bool { return f.costly }

func (f *fakePoint) compareAsDone(context.Context) []effect.Difference {
	if f.retries > 0 {
		return f.after
	}
	return f.before
}

func (f *fakePoint) retryAfterSuccess(_ context.Context, _ explore.Case, plays []explore.Play) []explore.Play {
	f.retries++
	return plays
}

func TestTheRetryAfterASuccessIsLeftOutWhereItHidesMissingWork(t *testing.T) {
	noLetter := []effect.Difference{{Place: effect.Place{Table: "letters"}, Class: effect.Effect}}
	noLog := []effect.Difference{{Place: effect.Place{Table: "log"}}}
	for name, c := range map[string]struct {
		point   fakePoint
		earlier hiddenLosses
		retries int
		repeats bool
	}{
		"all work is there":               {retries: 1},
		"late work is missing":            {point: fakePoint{lacks: true, before: noLetter}},
		"work is missing at no one place": {point: fakePoint{lacks: true, onlyKey: true}},
		"only the key may be missing":     {point: fakePoint{lacks: true, onlyKey: true, before: noLog}, retries: 1, repeats: true},
		"the retry makes up for a loss":   {point: fakePoint{before: noLetter}, retries: 1, repeats: true},
		"it makes up for bookkeeping":     {point: fakePoint{before: noLog}, retries: 1},
		"the loss stays":                  {point: fakePoint{before: noLetter, after: noLetter}, retries: 1},
		"the retry costs money":           {point: fakePoint{before: noLetter, costly: true}, retries: 1},
		"another loss was hidden before":  {point: fakePoint{before: noLetter}, earlier: hiddenLosses{{noLog[0].Place}}, retries: 1, repeats: true},
	} {
		hidden := c.earlier
		run := func(point fakePoint) (retries int, repeats bool) {
			ends, ended := 0, endedPoint{}
			err := hidden.retryUnlessItHides(t.Context(), &point, explore.Case{}, &ended, func() error {
				ends++
				return nil
			})
			if ends != point.retries || err != nil {
				t.Errorf("%s: %d ends after %d retries; %v", name, ends, point.retries, err)
			}
			return point.retries, ended.isHasty
		}
		if retries, repeats := run(c.point); retries != c.retries || repeats != c.repeats {
			t.Errorf("%s: %d retries; repeats: %t", name, retries, repeats)
		}
		if retries, repeats := run(c.point); c.repeats && (retries > 0 || repeats) {
			t.Errorf("%s: the second run has %d retries; repeats: %t", name, retries, repeats)
		}
	}
}
