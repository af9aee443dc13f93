package rig

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// fakeClaim implements claimedKeys. Its key is refused until the claim has reached an age.
type fakeClaim struct {
	lasts    time.Duration
	freedAt  int  // the retry, from 1, at which the service frees the key itself; 0 for none
	hasTimes bool // that can be set back
	judged   invariant.Judgement
	isNews   bool

	age     time.Duration
	events  []string
	learned calibration.Calibration
}

func answered(statuses ...int) (play explore.Play) {
	for _, status := range statuses {
		play.Sent = append(play.Sent, explore.Attempt{Status: status})
	}
	return play
}

func (f *fakeClaim) WithRetry(_ context.Context, _ explore.Case, play explore.Play) explore.Play {
	status := http.StatusConflict
	if f.age >= f.lasts || len(play.Sent) == f.freedAt {
		status = http.StatusCreated
	}
	f.events = append(f.events, fmt.Sprint(status))
	play.Sent = append(play.Sent, explore.Attempt{Status: status})
	return play
}

func (f *fakeClaim) backdate(_ context.Context, by, _ time.Duration) bool {
	if f.hasTimes {
		f.age += by
		f.events = append(f.events, by.String())
	}
	return f.hasTimes
}

func (*fakeClaim) succeeded(p explore.Play) bool {
	return p.Sent[len(p.Sent)-1].Status == http.StatusCreated
}

func (f *fakeClaim) Preview(context.Context, invariant.ScheduleFacts, []explore.Play, int) (invariant.Judgement, bool) {
	return f.judged, f.isNews
}

func (f *fakeClaim) IsOpen(p explore.Play) bool { return !f.succeeded(p) }

func (f *fakeClaim) waitsForClaim(p explore.Play, _ bool) bool { return f.IsOpen(p) }

func (f *fakeClaim) Learn(news calibration.Calibration) { f.learned = f.learned.With(news) }
