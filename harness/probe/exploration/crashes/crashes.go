// Package crashes makes a request or its job fail at each of its steps, and judges the retries. It takes a rig, and returns
// confirmed findings.
package crashes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// fillOfLong is how long a test goes on with the crash points of a long request, once each fault has struck between any
// two durable effects. Such a request has too many for all of them to run.
const fillOfLong = 30 * time.Second

// Points makes the request of a rig fail at each of its steps.
type Points struct {
	rig    *rig.Rig
	damage damage
}

// New returns the crash points of a rig.
func New(x *rig.Rig) *Points { return &Points{rig: x} }

// Crash repeats one request, and each time one fault strikes at another of its steps, until every fault has struck at every step.
func (x *Points) Crash(ctx context.Context, o Options) (schedule.CrashResult, error) {
	return (&crashRun{Rig: x.rig, damage: &x.damage}).run(ctx, o)
}

func (x *crashRun) run(ctx context.Context, o Options) (schedule.CrashResult, error) {
	if x.Opts.Serve != nil {
		return schedule.CrashResult{}, errors.New("crash points need servers that can be killed, and these are in the caller's own process")
	}
	if x.Opts.Postgres != nil && o.NeedsOwnPostgres() {
		return schedule.CrashResult{}, errors.New("crash points need a PostgreSQL server of their own, which can be killed")
	}
	faults, err := x.faults(o.Faults)
	if err != nil {
		return schedule.CrashResult{}, err
	}
	deadlocks := explore.Deadlocks(faults)
	if x.Ages = o.short; o.short && x.ReachesAll() {
		faults = withoutAlike(faults)
	}
	usual := len(o.Faults) == 0 && o.choose == nil && !o.Replayed && !o.Cross && x.Observer.Active()
	if usual && o.short {
		faults = append(faults, deadlocks...)
	}
	if usual && x.takesNeighbours() {
		faults = append(faults, x.besideMessage(ctx))
	}
	if usual && x.Bed.FeedsItself() {
		faults = slices.Insert(faults, 0, x.slowStep(ctx))
	}
	if x.CountsCalls() && explore.MayCallAfterAnswer(x.Stage) { // or the call of a warm-up would count for the struck request
		x.Ops.Adopt(wait.Timing{LateEvidence: true})
	}
	if o.choose == nil && !x.killsOnlyInside(o) && !o.first {
		if err := x.Verifier.VerifyRestart(ctx); err != nil {
			return schedule.CrashResult{}, err
		}
	}
	x.Aim = rig.AtRequests
	if o.Replayed {
		x.Aim = rig.AtDuplicates
	}
	if o.choose != nil {
		faults = o.choose(x, faults)
	}
	if MayFailOpen(x.Opts.Target) && x.Observer.Active() {
		faults = sparingKeyStore(faults, effect.KeyStoreOf(x.Observer.Facts()))
	}
	x.Ops.Configure(operation.Options{Crashing: true})
	x.cuts = x.countCuts()
	x.claimLasts = x.Known.Snapshot().ClaimLasts
	if !o.Cross {
		x.FreeLastServer()
	}
	if x.InSeries() && x.Stage.Long() {
		o.Fill = cmp.Or(o.Fill, fillOfLong)
	}
	x.Bed.ShortenTransactions(ctx)
	if stale := x.Bed.Target.StaleAfter(); stale > 0 {
		x.Judge.Recovery = x.Ops.Traits().Recovery
		x.expectClaims(stale)
	} else {
		x.Judge.Patience = x.Contract.RecoveryAfterFault()
	}
	x.Contract.Meanings.InProgress = x.Known.Snapshot().InProgress
	x.Judge.Contract = x.Contract
	var first rig.SetupRequests
	request := func(name string, n int) explore.Actor {
		return explore.Actor{Name: name, Act: func(ctx context.Context, c explore.Case) explore.Play {
			if o.Replayed {
				return x.Send(ctx, x.Client(n), c, target.Usual)
			}
			return x.sendThroughOutage(ctx, x.Client(n), c)
		}}
	}
	saved := x.SavedAtOnce()
	if x.LateEvidence || x.Ops.Traits().HasBackgroundWork { // a job may do the work a moment later
		saved = nil
	}
	scenario := explore.Scenario{
		Name: x.Bed.Target.Name + ", crash points", Actors: []explore.Actor{request(x.AttemptName(0), 0)},
		Fresh: func(ctx context.Context) (explore.Case, error) {
			if err := x.makeReady(ctx); err != nil {
				return explore.Case{}, err
			}
			c, err := x.BeginTrial(ctx)
			if err != nil {
				return c, err
			}
			x.noteSession(c)
			if o.Replayed {
				if err := x.rememberData(ctx); err != nil {
					return c, err
				}
				first.Put(x.Send(ctx, x.RetryClient(), c, target.Usual))
				if x.Ops.Traits().Exclusive || o.choose != nil { // it is completed only with its work
					_, err = x.AwaitWork(ctx, first.Get(c.Key))
					x.Stage.PauseJobs(ctx)
				}
			}
			return c, err
		},
	}
	if o.Replayed {
		scenario.Name += " of a replay"
	}
	if o.Cross {
		scenario.Name += ", beside a duplicate"
		scenario.Actors = append(scenario.Actors, request(x.AttemptName(1), 1))
	}
	x.Stuck.Store(x.KeysStick())
	defer x.forgetData()
	r, err := x.crashAll(ctx, o, scenario, explore.CrashPlan{
		Faults: faults, First: o.First, Every: o.Every, Class: x.RetryClient().Class, Progress: o.Progress, Fill: o.Fill,
		ByClass: o.ByClass && x.StepsShowEffects(), Sample: x.InSeries() && o.Fill == 0,
		Short:    o.short,
		OneByOne: len(x.Bed.Replicas) == 1 || shortcut.In(ctx) != nil || len(x.Judge.Always) > 0 || x.CountsCalls() || x.CallsCompanions() || x.Observer.Active(),
		Judge: func(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) (schedule.Outcome, error) {
			if err := x.repeatForWait(ctx); err != nil {
				return schedule.Outcome{}, err
			}
			beside.Plays = first.Get(c.Key)
			if w := x.Window; w != nil {
				w.Faultless, w.Overtaken = isSlowStep(beside), isSlowStep(beside)
			}
			x.noteRecovery(plays[0], beside)
			outcome, err := x.judgePoint(ctx, c, plays, beside)
			if err != nil && x.parked > 0 { // a parked key may have caused its finding
				return outcome, err
			}
			x.NoteOpenKey(outcome)
			if err == nil {
				x.suspected.Store(false)
				x.TellFound(outcome.Violated)
			}
			return outcome, err
		},
		Saved:   saved,
		Refresh: x.restartServers,
		Park: func(ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects) ([]explore.Play, *explore.Parked) {
			beside.Plays = first.Get(c.Key)
			return x.park(ctx, c, plays, beside)
		},
		Retry: func(ctx context.Context, c explore.Case, play explore.Play) explore.Play {
			client := x.Client(0)
			if client.Final(play.Sent[len(play.Sent)-1]) {
				return play
			}
			ctx, cancel := context.WithTimeout(ctx, rig.LongEnough)
			defer cancel()
			again := client.Send(ctx, c, x.Request(c, target.Usual))
			again.Settle = true
			x.retried = again.Status > 0 && again.Status < http.StatusInternalServerError
			play.Sent = append(play.Sent, again)
			return play
		},
		Settle: func(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
			x.Stage.PauseJobs(ctx) // they have gone on if the repair took long
			if x.Stuck.Load() {
				return x.AskUntilFinal(ctx, c, plays, rig.LongEnough)
			}
			plays = x.awaitClaim(ctx, c, plays)
			if x.Observer.Active() && !x.Aged { // without the observer, keys settle side by side
				x.noteClaim(x, plays[0])
			}
			return plays
		},
	})
	if errors.Is(x.startFailed, target.ErrMisfit) { // no crash point is its cause
		err = x.startFailed
	}
	j := x.JudgeWhole()
	r.Network = unnamed.Network(x.Opts.Target)
	r.Afterwards, r.Assumed, r.NotChecked = j.Violated, j.Assumed, append(r.NotChecked, j.NotChecked...)
	for _, name := range o.Faults {
		hit := slices.ContainsFunc(r.Points, func(p schedule.CrashPoint) bool { return p.Fault == name })
		if !hit && r.Violating == 0 {
			r.NotChecked = append(r.NotChecked, "the fault "+name+", which struck no step of the "+x.Bed.Target.Words().Attempt)
		}
	}
	if x.Stuck.Load() {
		r.Notes = append(r.Notes, fmt.Sprintf("a key had no final answer within %s; the keys after it were asked for only %s", max(x.Judge.Recovery, x.Judge.Patience), rig.LongEnough))
	} else {
		r.SetDoubts(r.Doubts().Add(x.Judge.Doubts()))
	}
	repaired := x.Keeper.Record()
	if repaired.Restarts > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("the server ended by itself %d times, and was started again as a supervisor does", repaired.Restarts))
	}
	if repaired.BelowWatcher {
		r.Assumed = append(r.Assumed, "a supervisor restarts the server. It crashed after a fault, and its watcher did not start it again")
	}
	if repaired.Hung {
		r.NotChecked = append(r.NotChecked, "why a server answered no more "+x.Bed.Target.Words().Requests+" after several faults. "+
			"Its pool may lose a connection at each fault. Later crash points used a new process")
	}
	hasSteps := func(q result.Question) bool { return q.Kind == result.NoSteps && len(r.Steps) > 0 }
	r.SetDoubts(r.Doubts().Add(x.DoubtsOfWhole(j).Without(hasSteps)).Add(x.askAboutBlocked(ctx)))
	r.Ledger = j.Ledger
	r.SetDoubts(explainCalls(r))
	x.FindOtherStores()
	if len(x.Stores) > 0 {
		r.Notes = append(r.Notes, "the server is also connected to "+service.Listed(x.Stores)+": nothing failed there")
	}
	known := x.Known.Snapshot()
	reached := x.ReachesAll() && drivers.Sources().Reaches(r.Steps, known.Effects())
	if o.short && !o.first && o.choose == nil && reached && (x.Stuck.Load() || !known.LeftOpen) {
		x.Learn(calibration.Calibration{StruckAll: true})
	}
	x.NoteResult(r.Violating+len(r.Afterwards), r.Doubts(), err)
	return r, err
}
