package crashes

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

func TestAKeyIsParkedOnlyIfNothingWorksOnItMeanwhile(t *testing.T) {
	slow := parking{claimLasts: time.Minute}
	for name, c := range map[string]struct {
		parking parking
		window  *rig.Window
		traits  operation.Traits
		parks   bool
	}{
		"a slow claim":            {parking: slow, window: &rig.Window{}, parks: true},
		"no lifetime is known":    {window: &rig.Window{}},
		"after a doubt":           {parking: parking{claimLasts: time.Minute, parkingEnded: true}, window: &rig.Window{}},
		"no changes are observed": {parking: slow},
		"delayed jobs":            {parking: slow, window: &rig.Window{CompareDelayed: func(effect.Operations) {}}},
		"jobs":                    {parking: slow, window: &rig.Window{}, traits: operation.Traits{HasBackgroundWork: true}},
		"the data go back":        {parking: slow, window: &rig.Window{}, traits: operation.Traits{Exclusive: true}},
	} {
		if got := c.parking.mayPark(c.window, c.traits); got != c.parks {
			t.Errorf("%s: parks is %v", name, got)
		}
	}
}

func TestTheFirstSlowClaimShowsHowLongClaimsLast(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		known           time.Duration
		play            explore.Play
		each            time.Duration // that an attempt takes
		lasts, takeover time.Duration
	}{
		"told to wait":     {play: attempts(0, 409, 409, 201), each: s, lasts: 3 * s, takeover: 4 * s},
		"errors":           {play: attempts(0, 503, 503, 201), each: s, lasts: 3 * s},
		"a quick claim":    {play: attempts(0, 409, 409, 201), each: s / 2},
		"two slow retries": {play: attempts(0, 409, 201), each: 5 * s},
		"no success":       {play: attempts(0, 409, 409, 409), each: s},
		"a later claim":    {known: 9 * s, play: attempts(0, 409, 409, 201), each: s},
	} {
		for n := range c.play.Sent {
			c.play.Sent[n].SentNS, c.play.Sent[n].DoneNS = int64(n)*int64(c.each), int64(n+1)*int64(c.each)
		}
		p, claim := parking{claimLasts: c.known}, &fakeKeys{}
		p.noteClaim(claim, c.play)
		if got := claim.learned; p.claimLasts != c.known+c.lasts || got.ClaimLasts != c.lasts || got.Takeover != c.takeover {
			t.Errorf("%s: claims last %v; learned %v, and a takeover after %v", name, p.claimLasts, got.ClaimLasts, got.Takeover)
		}
	}
}

func TestNewsBesideAParkedKeyEndParking(t *testing.T) {
	for name, c := range map[string]struct {
		before          parking
		isNews, repeats bool
		hasEnded        bool
	}{
		"no key is parked":      {isNews: true},
		"nothing new":           {before: parking{parked: 1}},
		"news":                  {before: parking{parked: 1}, isNews: true, repeats: true, hasEnded: true},
		"nothing after the end": {before: parking{parked: 1, parkingEnded: true}, hasEnded: true},
	} {
		p := c.before
		repeats := p.endsParking(t.Context(), &fakeKeys{isNews: c.isNews}, invariant.ScheduleFacts{}, nil, 1)
		if repeats != c.repeats || p.parkingEnded != c.hasEnded {
			t.Errorf("%s: repeats is %v, with %+v", name, repeats, p)
		}
	}
}

// fakeKeys implements parkedKeys.
type fakeKeys struct {
	isNews  bool
	learned calibration.Calibration
}

func (*fakeKeys) Succeeded(p explore.Play) bool {
	return p.Sent[len(p.Sent)-1].Status == http.StatusCreated
}

func (*fakeKeys) slowClaim() time.Duration { return 2 * time.Second }

func (f *fakeKeys) Learn(news calibration.Calibration) { f.learned = f.learned.With(news) }

func (f *fakeKeys) Preview(context.Context, invariant.ScheduleFacts, []explore.Play, int) (invariant.Judgement, bool) {
	return invariant.Judgement{}, f.isNews
}

func attempts(statuses ...int) (play explore.Play) {
	for _, status := range statuses {
		play.Sent = append(play.Sent, explore.Attempt{Status: status})
	}
	return play
}
