package crashes

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// slowClaim is the lifetime of a claim from which crash points no longer wait for each one. A test parks sooner.
func (x *crashRun) slowClaim() time.Duration {
	if x.InSeries() {
		return 500 * time.Millisecond
	}
	return 2 * time.Second
}

// parking lets the claims of many crash points expire together. A parked key is judged by what changed at its fault and
// at its last retries. That only ever acquits: at the first doubt, the points run again and wait one by one.
type parking struct {
	claimLasts   time.Duration // as stated, or until the first key that was told to wait succeeded; 0 if not known
	parked       int           // keys, with the one that is being judged
	parkingEnded bool
}

// parkedKeys is what parking needs of a rig.
type parkedKeys interface {
	Succeeded(explore.Play) bool
	Preview(ctx context.Context, f invariant.ScheduleFacts, plays []explore.Play, executions int) (_ invariant.Judgement, isNews bool)
	slowClaim() time.Duration
	Learn(calibration.Calibration)
}

// expectClaims lets a test park its first key too, if the target file says how long claims last.
func (x *crashRun) expectClaims(stated time.Duration) {
	if x.InSeries() && stated >= x.slowClaim() {
		x.claimLasts = stated
	}
}

// noteClaim learns how long claims last from a key that has settled in real time.
func (p *parking) noteClaim(keys parkedKeys, play explore.Play) {
	sent := play.Sent
	if last := len(sent) - 1; last > 2 && p.claimLasts == 0 && keys.Succeeded(play) {
		if took := time.Duration(sent[last].DoneNS - sent[1].SentNS); took >= keys.slowClaim() {
			p.claimLasts = took
			keys.Learn(calibration.Calibration{ClaimLasts: took})
			if sent[last-1].Status/100 == 4 {
				keys.Learn(calibration.Calibration{Takeover: time.Duration(sent[last].DoneNS - sent[0].SentNS)})
			}
		}
	}
}

// noteRecovery keeps the longest time from a killed request to the success of its retry. Kills are judged one at a time.
func (x *crashRun) noteRecovery(play explore.Play, beside explore.SideEffects) {
	if at := slices.IndexFunc(play.Sent, x.IsSuccess); at > 0 && isKill(beside.Events[0].Fault.Name) && !x.Aged {
		x.longestRecovery = max(x.longestRecovery, time.Duration(play.Sent[at].DoneNS-play.Sent[0].SentNS))
	}
}

// mayPark reports whether the key of a window, which may be nil, can wait beside later points. Jobs would work on it at
// the time of another one.
func (p *parking) mayPark(w *rig.Window, traits operation.Traits) bool {
	return p.claimLasts != 0 && !p.parkingEnded && w != nil && w.CompareDelayed == nil && traits.MaySuspend()
}

// park implements explore.CrashPlan.Park, for a claim that does not age.
func (x *crashRun) park(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) ([]explore.Play, *explore.Parked) {
	if x.Stage.ActingProcess() == nil && !x.skipsAgeing && !x.Stuck.Load() {
		plays[0] = x.AgeClaim(ctx, c, plays[0], x.Patience()-rig.LongEnough, false)
	}
	x.skipsAgeing = false
	if x.Aged || !x.mayPark(x.Window, x.Ops.Traits()) {
		return plays, nil
	}
	healed := time.Now()
	plays = x.AskUntilFinal(ctx, c, plays, rig.LongEnough/5)
	if last := plays[0].Sent[len(plays[0].Sent)-1]; last.Status == 0 || x.RetryClient().Final(last) {
		return plays, nil
	}
	w := x.Window
	if x.SettleOthers(ctx, w); w.Others.Open > 0 && x.CountsCalls() { // a second call could pass for theirs
		return plays, nil
	}
	if _, err := x.OnceCallsSince(ctx, w.Began); err != nil { // a call that is at work belongs among the changes
		return plays, nil
	}
	suspended := x.Ops.EndWindow(ctx)
	x.Window = nil
	x.parked++
	due := healed.Add(x.claimLasts)
	blocked, free := x.tryOtherKey(ctx)
	if !free {
		x.parkingEnded, due = true, healed
	}
	latest := healed.Add(max(x.Judge.Recovery, x.Judge.Patience))
	return plays, &explore.Parked{Due: due, Latest: latest.Add(-rig.LongEnough), Resume: func(ctx context.Context) ([]explore.Play, schedule.Outcome, error) {
		defer func() { x.parked-- }()
		if err := x.Keeper.Revive(ctx); err != nil {
			return nil, schedule.Outcome{}, err
		}
		x.Ops.Reopen(ctx, suspended)
		x.Window, c.Made = w, x.Made.Begin(c.Key) // its earlier calls are among the changes
		w.Began = c.Made
		// A slow point may have used up its time. A retry that is cut off would do its work during the next point.
		if x.parkingEnded && time.Now().After(latest) { // its point runs again, and its claim has had its time
			x.Ask(ctx, x.RetryClient(), c)
		} else {
			plays = x.AskUntilFinal(ctx, c, plays, max(time.Until(latest), rig.AnsweredWithin))
		}
		if x.parkingEnded = x.parkingEnded || !x.Succeeded(plays[0]); x.parkingEnded {
			x.AskUntilFinal(ctx, blocked.C, blocked.Plays, rig.AnsweredWithin) // so would a request that has waited for the claim
			return nil, schedule.Outcome{}, x.concludeHasty(ctx)
		}
		outcome, err := x.judgePoint(ctx, c, plays, beside)
		return plays, outcome, err
	}}
}

// tryOtherKey reports whether a new key succeeds: a claim may block the other keys of its user. It returns a request
// that has not.
func (x *crashRun) tryOtherKey(ctx context.Context) (blocked rig.UnsettledRequest, free bool) {
	c, err := x.NewCase(ctx)
	if err != nil {
		return blocked, false
	}
	if play := x.Send(ctx, x.RetryClient(), c, target.Usual); !x.Succeeded(play) {
		return rig.UnsettledRequest{C: c, Plays: []explore.Play{play}}, false
	}
	return blocked, true
}

// endsParking reports whether keys are parked, and a point shows anything that no point before has.
func (p *parking) endsParking(ctx context.Context, keys parkedKeys, f invariant.ScheduleFacts, plays []explore.Play, executions int) bool {
	if p.parked == 0 {
		return false
	}
	_, isNews := keys.Preview(ctx, f, plays, executions)
	p.parkingEnded = p.parkingEnded || isNews
	return isNews
}
