// Package preflight checks a target file against its service, measures the service, and proposes declarations.
package preflight

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/controls"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// CheckNote is one line of the result of CheckTarget.
type CheckNote struct {
	Kind CheckNoteKind
	Text string
}

// CheckNoteKind says what a remark means.
type CheckNoteKind int

// The kinds of remarks.
const (
	Works     CheckNoteKind = iota
	Fails                   // a run would have no result, or a wrong one
	Unjudged                // a run works, but cannot judge something
	Broken                  // a run works, and will find that the service breaks a rule
	Conflicts               // a run is inconclusive, because the target file does not say that the service refuses completed keys
)

// Listener takes what CheckTarget finds.
type Listener struct {
	Say     func(CheckNote) // everything that works or fails
	Propose func(Proposal)
	// Learn takes what later probes need. It gets Serving as soon as a request and its repetition were answered as the
	// target file says. It may be nil.
	Learn func(calibration.Calibration)
	// Ask takes a note that is a question, in place of Say. It may be nil.
	Ask func(CheckNoteKind, verdict.Question)
	// Suspect takes a note of the kind Broken, in place of Say. It may be nil.
	Suspect func(result.Suspicion)
	// Controlled is called when the controls are done. The check ends there if it returns false. It may be nil.
	Controlled func(Controls) (goOn bool)
	// MayDecide is that of controls.Learner.
	MayDecide bool
	// HasScheduler says that a later stage watches the cron jobs of the project.
	HasScheduler bool
	// Idle is told what the request does if no control has changed more than a session, and the check ends there. If it
	// is nil, the check goes on.
	Idle func(does string)
	// Repaired takes the repairs with which a refused first request gets through. If it is nil, none are tried.
	Repaired func([]Repair)
	// Failed is told of a step of the set-up that no repair gets through. If it is nil, no worker is looked for.
	Failed func(Failure)
	// Replay is compared with the first request. It is nil unless that was recorded.
	Replay *Replay
	// Start says which processes the check gets.
	Start Start
}

// CheckTarget starts the target or connects to it, sends a few requests, and reads the evidence. dir takes logs. An
// error means that the target could not be started or reached, or that the target file does not fit it.
//
// shared are the options of a testbed that later probes can use; nil if they have their own. waits are those that
// an earlier check has measured.
func CheckTarget(ctx context.Context, p *pool.Pool, shared *testbed.Options, t target.Target, waits operation.Waits, dir string, l Listener) (err error) {
	started := time.Now()
	starts := starts{p, t, dir, l.Repaired, l.Failed}
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return err
	}
	needs := ownTestbed(t, dir)
	if shared != nil {
		needs = pool.Needs{Options: *shared, Replays: l.Replay != nil, New: l.Start > AnyProcesses}
	}
	shortcut.In(ctx).Suspend(l.Start == WholeCommand)
	needs.FirstAlone = beginsWithOne(t) && (l.Replay == nil || !l.Replay.LogsIn)
	lease, err := p.Borrow(ctx, needs)
	if err != nil {
		return errors.Join(err, starts.afterStart(ctx, err))
	}
	c := newCheck(operation.New(lease.Testbed), operation.WarmUp)
	c.say, c.proposal, c.asks, c.controlled, c.idle = l.Say, l.Propose, l.Ask, l.Controlled, l.Idle
	c.suspect, c.mayDecide = l.suspect, l.MayDecide
	c.scheduler, c.servers = l.HasScheduler, serversFor(needs)
	c.learned, c.replay, c.starts = l.Learn, l.Replay, starts
	if lease.Reloaded {
		c.beginReloaded()
	}
	c.ops.Expect(waits)
	defer c.learn(calibration.Calibration{}) // for the last waits
	if l.Repaired != nil {
		c.trials = &trials{pool: p, file: t.File(), dir: filepath.Join(dir, "repairs"), keptValues: needs.Params, downloads: t.Start.Downloads}
	}
	c.Target, c.Contract, c.OnFresh, c.started, c.calibrates = t, t.StatedContract(), c.beginFresh, started, lease.Shared
	awaitWorkerSearch := starts.watchJobs(ctx, lease.Testbed)
	err = c.run(ctx)
	awaitWorkerSearch()
	if c.unstarted != nil && !lease.Reloaded {
		err = lease.Moved(c.unstarted)
		return errors.Join(err, lease.End(ctx, pool.Spoilt), starts.afterStart(ctx, err))
	}
	if err == nil && !c.failed && c.calibrates {
		if err = c.finishCalibration(ctx); c.noteRefusedSetup(err) || c.noteLimit(err) {
			err = nil
		}
	}
	limit, met := waits.Limits.Met()
	if lease.Reloaded && (err != nil || met || c.needsNewProcesses()) {
		return errors.Join(err, ErrNeedsNewProcesses, lease.End(ctx, pool.Spoilt))
	}
	if met && !limit.OfSetup { // it explains each refusal, and the caller has the cure
		return errors.Join(service.WithLastWords(ctx, c.Bed, throttle.Error{}), lease.End(ctx, pool.Spoilt))
	}
	c.noteReplicas(ctx)
	if c.mayNeedLauncher() {
		return errors.Join(err, ErrNeedsLauncher, lease.End(ctx, pool.Spoilt))
	}
	if l.Start == WholeCommand && err == nil && c.refused == nil {
		shortcut.In(ctx).CloseBook()
	}
	state := pool.Spoilt
	if err == nil && c.hasEnough {
		state = pool.Changed
	}
	if err == nil && c.hasEnough && c.decided {
		state = pool.Working
	}
	if err = lease.Moved(service.WithLastWords(ctx, c.Bed, err)); err == nil && !c.failed && c.calibrates {
		state = pool.Working
		c.noteCalibration()
	}
	if err == nil && !c.failed && c.tryUnreadable(ctx) {
		state = pool.Spoilt
	}
	if err == nil && !c.failed && c.trials != nil {
		var restarted bool
		restarted, err = c.tryRestart(ctx)
		if restarted {
			state = pool.Spoilt
		}
	}
	difference := c.compareProcesses(ctx)
	err = errors.Join(err, lease.End(ctx, state))
	err = errors.Join(err, starts.afterRefusal(ctx, c, difference))
	if c.repairs != nil {
		l.Repaired(c.repairs)
	}
	if c.whyRefused != "" {
		c.addFailure("%s", c.whyRefused)
	}
	return err
}

// repair looks for the lines that get a refused request through. One that has worked before only needs its data back,
// but released files try a new value first, which keeps all their stages.
func (c *targetCheck) repair(ctx context.Context) (err error) {
	ranOut := c.refused.mayRepeatValue() && renew.MayHelp(c.Target, c.refused.answer.Status)
	if ranOut && c.Target.MayRewind() && c.noteRanOut(renew.Refuses) {
		return nil
	}
	c.repairs, err = c.trials.findRepairs(ctx, c.refused)
	if c.whyRefused = c.trials.withProgress(c.refused, c.whyRefused); c.repairs == nil && ranOut {
		c.noteRanOut(renew.Refuses)
	}
	return err
}

// noteReplicas lets the test begin again with one store for a server and its replicas.
func (c *targetCheck) noteReplicas(ctx context.Context) {
	for _, r := range c.Bed.Attached().Replicas(ctx) {
		entry := target.Store{Kind: r.Driver.Name, ReplicaOf: r.Of}
		c.Bed.Target.NoteFound(target.Found{Addr: r.Server, Title: "a read replica of " + r.Driver.Title, Store: entry})
	}
}

func ownTestbed(t target.Target, dir string) pool.Needs {
	users := target.UserSpec{Users: 2, Cash: "1000.00"}
	return pool.Needs{Options: testbed.Options{Target: t, Dir: dir, Lazy: true, Follow: true, Params: true, Population: users}, Own: true}
}

// run goes through the steps, until one fails.
func (c *targetCheck) run(ctx context.Context) error {
	c.endpoint, _ = c.Target.Endpoint(contract.ServiceRoute)
	for _, step := range []func(context.Context) error{c.checkAddress, c.readAlways, c.readEvidence, c.chooseWay, c.startFurther, c.noteStart, c.measureSleeps, c.sendFirstToAll, c.checkDatabase, c.sendAgain, c.measureSleeps, c.noteServing, c.showEffects, c.sendForEachUser, c.sendOther, c.sendWithoutKey, c.predict} {
		var limit throttle.Error
		if err := step(ctx); c.noteRefusedSetup(err) || c.noteLimit(err) {
			return nil
		} else if errors.As(err, &limit) {
			c.addFailure("%v", limit)
		} else if err != nil {
			return err
		}
		if c.failed {
			return nil
		}
	}
	return nil
}

// targetCheck is the state of CheckTarget.
type targetCheck struct {
	*service.Client
	ops        operation.Runner
	live       evidence.Set
	endpoint   *target.Endpoint
	say        func(CheckNote)
	suspect    func(result.Suspicion)
	proposal   func(Proposal)
	asks       func(CheckNoteKind, verdict.Question) // may be nil
	controlled func(Controls) bool                   // may be nil
	idle       func(does string)                     // may be nil
	learned    func(calibration.Calibration)         // may be nil
	replay     *Replay                               // may be nil
	started    time.Time
	failed     bool
	hasEnough  bool     // it has ended early, although each request did its work
	decided    bool     // by a finding, whose lines the next stage looks for on this testbed
	key        string   // of the first request
	refused    *refusal // nil if the first requests have got through
	inVain     []string // statements of the first requests that have found no row
	whyRefused string   // is said after the search for repairs
	reached    Reached  // by the last request under a new key
	starts     starts
	trials     *trials  // nil if no repair can be written
	repairs    []Repair // with which the test must begin again

	servers        int   // that the testbed must have after the first requests
	hasJustStarted bool  // some of them
	unstarted      error // why one did not start

	meter       service.PaceMeter
	fresh       atomic.Int64           // requests under new keys
	sent        map[fault.Target]int64 // see beginFresh
	controls    controls.Set
	model       *effect.Model // of the controls; nil before them
	invented    invented
	answer      service.Answer // to the first request
	again       service.Answer // to its repetition
	reloaded    bool           // the servers have served other routes
	calibrates  bool           // the stages of a test follow, and send duplicates at once themselves
	mayDecide   bool           // see Listener
	scheduler   bool           // Listener.HasScheduler
	requiresKey bool           // it has refused a request without one, so the controls need none
	silentStart bool           // see Serving
	tableless   bool           // the target file has no schema, and the database has no table, or not those of the evidence

	triedSleeps bool // it has sent an operation at each speed
}

func newCheck(ops operation.Runner, p operation.Purpose) *targetCheck {
	return &targetCheck{Client: ops.Client(p), ops: ops}
}

func (c *targetCheck) addSuccess(format string, args ...any) {
	c.say(CheckNote{Works, fmt.Sprintf(format, args...)})
}

// addNetwork says whether a service that is to be sealed is so.
func (c *targetCheck) addNetwork() {
	switch line := strings.Replace(unnamed.Network(c.Target).String(), "Network", "network", 1); {
	case c.Bed.Sealed():
		c.say(CheckNote{Works, line})
	case c.Target.WantsSeal() && line != "":
		c.say(CheckNote{Unjudged, line})
	}
}

func (c *targetCheck) addFailure(format string, args ...any) {
	c.failed = true
	c.say(CheckNote{Fails, fmt.Sprintf(format, args...)})
}

// ask says a note that is a question.
func (c *targetCheck) ask(note CheckNote, q verdict.Question) {
	if c.failed = c.failed || note.Kind == Fails; c.asks == nil {
		c.say(note)
		return
	}
	c.asks(note.Kind, q)
}
