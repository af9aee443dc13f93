package rig

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestAClaimAgesInGrowingStepsWhileItsRetriesWait(t *testing.T) {
	const limit = 10500 * time.Millisecond
	for name, c := range map[string]struct {
		claim     fakeClaim
		waitsOnce bool
		events    string
		after     ageing
		takeover  time.Duration
	}{
		"no claim":               {events: "201", after: ageing{Ages: true}},
		"the service frees it":   {claim: fakeClaim{lasts: time.Hour, hasTimes: true, freedAt: 2}, events: "409 201", after: ageing{Ages: true}},
		"it has no times":        {claim: fakeClaim{lasts: time.Hour}, events: "409 409", after: ageing{Ages: true, Outlasted: true}},
		"it is owed a real wait": {claim: fakeClaim{lasts: time.Second, hasTimes: true}, waitsOnce: true, events: "409 409", after: ageing{Ages: true}},
		"it expires": {
			claim:  fakeClaim{lasts: 5 * time.Second, hasTimes: true},
			events: "409 409 2s 409 2s 409 4s 201", after: ageing{Ages: true, Aged: true, hasAged: true}, takeover: 8 * time.Second,
		},
		"it outlasts the limit": {
			claim:  fakeClaim{lasts: time.Hour, hasTimes: true},
			events: "409 409 2s 409 2s 409 4s 409 2s 409", after: ageing{Aged: true, Outlasted: true},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := ageing{Ages: true, waitsOnce: c.waitsOnce}
			a.outlast(t.Context(), &c.claim, explore.Case{}, answered(500), limit, false)
			if got := strings.Join(c.claim.events, " "); got != c.events || a != c.after {
				t.Errorf("%s: %q and %+v, want %q and %+v", name, got, a, c.events, c.after)
			}
			if got := c.claim.learned; got.Takeover != c.takeover || got.ClaimsAge != c.after.hasAged {
				t.Errorf("%s: learned a takeover after %v, and that claims age: %v", name, got.Takeover, got.ClaimsAge)
			}
		})
	}
}

func TestAnAgedClaimMayPassATrialButNotFailIt(t *testing.T) {
	works, failed := ageing{Ages: true, Aged: true}, ageing{Aged: true}
	for name, c := range map[string]struct {
		before  ageing
		status  int
		broken  string
		isNews  bool
		repeats bool
		after   ageing
	}{
		"nothing was aged":              {before: ageing{Ages: true}, status: 201, broken: "at-most-once", isNews: true, after: ageing{Ages: true}},
		"it passes":                     {before: works, status: 201, after: ageing{Ages: true}},
		"a new doubt":                   {before: works, status: 201, isNews: true, repeats: true, after: ageing{Ages: true, waitsOnce: true}},
		"a violation":                   {before: works, status: 201, broken: "at-most-once", isNews: true, repeats: true, after: ageing{waitsOnce: true}},
		"open after its real time":      {before: failed, status: 409, broken: "recovers", isNews: true},
		"open, and its work is doubled": {before: failed, status: 409, broken: "at-most-once", isNews: true, repeats: true, after: ageing{waitsOnce: true}},
	} {
		claim, a := &fakeClaim{isNews: c.isNews}, c.before
		if c.broken != "" {
			claim.judged.Violated = []schedule.Violation{{Invariant: c.broken}}
		}
		repeats := a.DoubtsAgeing(t.Context(), claim, invariant.ScheduleFacts{}, []explore.Play{answered(c.status)}, 1)
		if repeats != c.repeats || a != c.after {
			t.Errorf("%s: repeats is %v, with %+v", name, repeats, a)
		}
	}
}
