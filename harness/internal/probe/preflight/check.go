// Package preflight checks a target file against its service, measures the service, and proposes declarations.
package preflight

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/controls"
	"github.com/idemstorm/idemstorm/harness/internal/engine/measure"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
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
	answer      service.Answer
	calibrates  bool // the stages of a test follow, and send duplicates at once themselves
	mayDecide   bool // see Listener
	scheduler   bool // Listener.HasScheduler
	requiresKey bool // it has refused a request without one, so the controls need none
	silentStart bool // see Serving
	tableless   bool // the target file has no schema, and the database has no table, or not those of the evidence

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

// checkAddress checks that a running service listens.
func (c *targetCheck) checkAddress(ctx context.Context) error {
	if doubt := c.Bed.SchemaDoubt(); doubt != "" {
		c.say(CheckNote{Unjudged, "not checked: the migrations: " + doubt})
	}
	if c.Target.Consumes() {
		c.addSuccess("start: %s of %s, reading %s", service.Processes(len(c.Bed.Replicas)), strings.Join(c.Target.Start.Command, " "), c.Target.Message.Queue)
		return nil
	}
	if !c.Target.Running() {
		c.addSuccess("start: %s of %s ready on %s", service.Processes(len(c.Bed.Replicas)), strings.Join(c.Target.Start.Command, " "), strings.Join(c.Bed.URLs(), ", "))
		c.addNetwork()
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, service.AskWithin)
	defer cancel()
	for n, base := range c.Bed.URLs() {
		u, err := url.Parse(base)
		if err != nil {
			return err
		}
		port := cmp.Or(u.Port(), map[string]string{"https": "443"}[u.Scheme], "80")
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), port))
		if err != nil {
			return fmt.Errorf("%w: %s: url[%d]: %w; start the service, or correct url", testbed.ErrUnreachable, c.Target.File(), n, err)
		}
		c.addSuccess("url[%d]: something listens at %s", n, base)
		_ = conn.Close() // nothing was sent on it
	}
	return nil
}

// readAlways checks that the team's own queries return no row before the first request.
func (c *targetCheck) readAlways(ctx context.Context) (err error) {
	if c.live.Always, err = service.ReadAlwaysAtStart(ctx, c.Bed.EvidenceDSN(), c.Target); err != nil {
		return err
	}
	for _, q := range c.live.Always {
		if q.Count > 0 {
			c.say(CheckNote{Unjudged, fmt.Sprintf("always.%s will not be judged: it returns a row already: %s; correct the query, or the data", q.Name, q.First())})
		} else {
			c.addSuccess("always.%s: returns no row", q.Name)
		}
	}
	return nil
}

// readEvidence checks that the sources can be read, and show nothing for a key that was never sent.
func (c *targetCheck) readEvidence(ctx context.Context) error {
	if file := c.Target.Evidence.File; file.Path != "" && !file.Stdout() {
		return nil // the first request creates a log that is not there yet
	}
	counts, _, err := c.CountExecutions(ctx, c.endpoint, c.Target.Key.NewKey(), false)
	if evidence.TableMissing(err) && !c.Target.HasSchema() {
		c.tableless = true
		return nil
	}
	if err != nil {
		return err
	}
	for _, name := range c.Target.Evidence.Sources() {
		if counts[name] != 0 {
			c.addFailure("evidence.%s: shows %d executions for a key that was never sent", name, counts[name])
			return nil
		}
		c.addSuccess("evidence.%s: answers, and shows nothing for a key that was never sent", name)
	}
	return nil
}

// sendFirst sends one request to each process, and looks for the first of them in the evidence. A single process that the
// test has started gets two, since a request may work only once.
func (c *targetCheck) sendFirst(ctx context.Context) error {
	bases := c.Bed.URLs()
	if len(bases) == 1 && !c.Target.Running() && !c.Target.Consumes() {
		bases = append(bases, bases[0])
	}
	if c.ops.Traits().Exclusive { // only the last request stays, and its repetition goes to the first process
		slices.Reverse(bases)
	}
	for n, base := range bases {
		key, a, refused := c.sendFresh(ctx, base, n > 0)
		if refused != nil {
			return c.noteRefusal(ctx, refused)
		}
		if n == 0 || c.ops.Traits().Exclusive {
			c.key, c.answer = key, a
			if steps := len(c.Target.Setup); steps > 0 && n == 0 {
				c.addSuccess("setup: %d request(s) were answered, and have every value that is saved", steps)
			}
		}
		if c.Target.Consumes() {
			c.addSuccess("message: it was %s by process %d", a, n+1)
			continue
		}
		c.addSuccess("request: %s %s at %s was answered %s", c.endpoint.Method, c.endpoint.Path, base, a)
	}
	counts, late, err := c.CountExecutions(ctx, c.endpoint, c.key, true)
	if err != nil {
		return err
	}
	if why := c.CheckCounts(ctx, c.endpoint, counts, c.key); why != "" {
		doubled, err := c.ExplainExtraRows(ctx, c.endpoint, c.key)
		if !doubled {
			c.addFailure("%s", why)
		}
		return err
	}
	if late > 0 {
		c.ops.Adopt(wait.Timing{LateEvidence: true})
		if late, err = c.measureLateness(ctx, late); err != nil {
			return err
		}
		if c.calibrates {
			c.ops.Expect(operation.WaitsFor(c.ops.Testbed().Target, late))
		}
		if why := operation.CheckLateness(c.ops, late); why != "" {
			c.ask(CheckNote{Fails, why}, verdict.Question{
				Kind: verdict.LateWork, Text: fmt.Sprintf("The execution appeared %v after the %s.", late, c.Target.Words().Answer),
				Fixes: []verdict.Fix{{If: "a queue or a job does the work", Field: "effects_within", Value: late.Enough().String()}},
			})
			return nil
		}
		c.addSuccess("effects_within: the executions of several requests appeared up to %v after their answers", late)
	}
	for _, name := range c.Target.Evidence.Sources() {
		c.addSuccess("evidence.%s: shows the one execution", name)
	}
	return nil
}

// acceptsUnquotedKeys tells whether a request succeeds as soon as its key has no quotation marks.
func (c *targetCheck) acceptsUnquotedKeys(ctx context.Context, base string) bool {
	if c.Target.Key.Format != target.KeyQuoted {
		return false
	}
	defer func(usual target.KeyFormat) { c.Target.Key.Format = usual }(c.Target.Key.Format)
	c.Target.Key.Format = target.KeyUUID4
	key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
	if err != nil {
		return false
	}
	a, err := c.Ask(ctx, base, c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key)
	return err == nil && contract.Success(a.Status)
}

// measureLateness sends more requests at once, and returns how late the latest execution was.
func (c *targetCheck) measureLateness(ctx context.Context, longest service.Lateness) (service.Lateness, error) {
	const requests = 5
	late := make([]service.Lateness, requests)
	group, ctx := errgroup.WithContext(ctx)
	if c.ops.Traits().Exclusive {
		group.SetLimit(1)
	}
	for i := range late {
		group.Go(func() error {
			key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
			if err != nil {
				return err
			}
			if _, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key); err != nil {
				return fmt.Errorf("%w: %w", testbed.ErrUnreachable, err)
			}
			_, found, err := c.CountExecutions(ctx, c.endpoint, key, true)
			late[i] = found
			return err
		})
	}
	err := group.Wait()
	return max(longest, slices.Max(late)), err
}

// sendAgain sends the first request once more, and checks whether it was executed again and whether the answer is what the contract says.
func (c *targetCheck) sendAgain(ctx context.Context) error {
	a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], c.key)
	if err == nil && c.isUndeclaredRefusal(a) && service.Pause(ctx, releasedWithin) == nil {
		a, err = c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], c.key)
	}
	if err != nil {
		return fmt.Errorf("%w: the same request again: %w", testbed.ErrUnreachable, err)
	}
	c.requiresKey = c.ops.Traits().AwaitsEffects && c.refusesWithoutKey(ctx) // it shares the wait that follows
	if err := measure.GiveTime(ctx, c.ops); err != nil {                     // a worker may execute it again later
		return err
	}
	counts, _, err := c.CountExecutions(ctx, c.endpoint, c.key, false)
	if err != nil {
		return err
	}
	for name, n := range counts {
		if n > max(len(c.Doubled), c.Target.ExecutionsPerRequest(name, c.endpoint)) {
			if !c.Target.ClientsChooseKeys() || c.Target.Evidence.By == target.ByKey { // no field is wrong: the rows have the key
				c.suspect(suspicionOf("at-most-once", fmt.Sprintf("the same %s was executed again (evidence.%s shows %d)", c.Target.Words().Request, name, n)))
				return nil
			}
			c.addFailure("key.header: the same request under the same key was executed again (evidence.%s shows %d): the service ignores the key in the %s; check key.in, key.header and key.format", name, n, c.Target.Key.In)
			return nil
		}
	}
	again := fmt.Sprintf("key: the same request again was answered %s", a)
	if c.Target.Consumes() {
		again = fmt.Sprintf("message: its duplicate was %s", a)
	}
	if len(counts) > 0 { // otherwise showEffects says what it has left
		again += ", and left no second execution"
	}
	c.addSuccess("%s", again)
	row, marker := c.Contract.Promise(contract.Repeated), c.Contract.Marker
	switch same := a.Status == c.answer.Status; {
	case c.Contract.MayRefuseDuplicates && a.Reading.Answer != contract.AnswerTryAgain:
	case !c.Target.ClientsChooseKeys() && a.Reading.Answer == contract.AnswerTryAgain:
		c.suspect(suspicionOf("recovers", "the sender repeats a duplicate until it gets a 2xx. A run will report this as a violation"))
	case c.isUndeclaredRefusal(a):
		c.askAboutRefusedRetry(a)
	case row.Does == contract.Unstated && a.Status/100 == 4:
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.replay: the retry of a successful request was refused with %d. If this is intended, write contract: {replay: {does: refuses, status: [%d]}}. Otherwise a run may report that the key never got a final answer", a.Received.Status, a.Status)})
	case row.Does == contract.Unstated:
	case row.Does == contract.Refuses && !a.Fits(row):
		c.addFailure("contract.replay: it %s, and the answer was %d; correct the row, or leave it out if the service replays", row, a.Received.Status)
	case row.Does == contract.Replays && !contract.Success(a.Status) && c.Contract.Refuses(contract.OtherRequest, a.Status):
		c.suspect(result.RefusedRetry(fmt.Sprintf("contract.replay: the retry was refused with %s, as a different request. The service probably compares a value that changes with each request. A run will report this as a violation", a)))
	case row.Does == contract.Replays && !contract.Success(a.Status):
		c.addFailure("contract.replay: the same request again was refused with %d; write contract.replay: {does: refuses, status: [%d]}", a.Received.Status, a.Status)
	case row.Does == contract.Replays && len(row.Status) == 0 && !same:
		c.addFailure("contract.replay: the first answer was %d and this is %d; write contract.replay: {does: replays, status: [%d]}", c.answer.Received.Status, a.Received.Status, a.Status)
	case row.Does == contract.Replays && marker.Stated() && !a.Marked:
		c.addFailure("contract.replay.marker: the replay lacks %s; write the header that it has, or none", contract.DescribeMarker(marker))
	case marker.Stated() && c.answer.Marked:
		c.addFailure("contract.replay.marker: the first answer has %s too, so it does not mark replays; write another header, or none", contract.DescribeMarker(marker))
	case row.Does == contract.Replays && !marker.Stated() && !bytes.Equal(a.Body, c.answer.Body):
		c.say(CheckNote{Unjudged, "replay-fidelity: the retry got another body than the first request. If more differs than white space and order, a run will report a violation"})
	}
	return nil
}

// releasedWithin is the time in which a service frees the lock of a key after its answer.
const releasedWithin = time.Second

// isUndeclaredRefusal reports whether a retry was refused, while the target file says nothing about retries.
func (c *targetCheck) isUndeclaredRefusal(a service.Answer) bool {
	isSilent := c.Contract.Promise(contract.Repeated).Does == contract.Unstated && !c.Contract.MayRefuseDuplicates
	refuses := a.Reading.Answer == contract.AnswerRefused || a.Reading.Answer == contract.AnswerRejected
	return isSilent && refuses && c.Contract.Meanings.Undeclared == contract.ByControls
}

func (c *targetCheck) askAboutRefusedRetry(a service.Answer) {
	q := verdict.Question{
		Kind: verdict.UndeclaredAnswer,
		Text: fmt.Sprintf("the retry of a successful request got %d instead of the first answer. "+
			"A client that has lost that answer must know that this means success.", a.Received.Status),
		Fixes: []verdict.Fix{{
			If: "finished keys get this answer on purpose", Field: "contract", Recommended: true,
			Value: fmt.Sprintf("{replay: {does: refuses, status: [%d]}}", a.Status),
		}},
	}
	if c.saysUsedUp(a) {
		q.Text += " But a new request for which nothing is left gets the same answer. Look for the key before you check the limit."
		q.Fixes[0].Recommended = false
	}
	c.ask(CheckNote{Conflicts, q.String()}, q)
	c.learn(calibration.Calibration{RefusesReplay: a.Status})
}

// sendForEachUser sends one request for each user but the first.
func (c *targetCheck) sendForEachUser(ctx context.Context) error {
	for n, user := range c.Bed.Accounts.Users {
		if n == 0 {
			continue
		}
		key, err := c.NewKey(ctx, user)
		if err != nil {
			return err
		}
		a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, user, key)
		if err != nil {
			return fmt.Errorf("%w: users[%d]: %w", testbed.ErrUnreachable, n, err)
		}
		name := fmt.Sprintf("user %d", user.ID)
		if n < len(c.Target.Users) {
			name = cmp.Or(c.Target.Users[n].Name, name)
		}
		if !contract.Success(a.Status) {
			c.addFailure("users[%d].headers: the service refused %s: %s", n, name, a)
			return nil
		}
		c.addSuccess("users[%d]: %s is let in", n, name)
	}
	return nil
}

// sendOther sends a different body under the used key.
func (c *targetCheck) sendOther(ctx context.Context) error {
	row := c.Contract.Promise(contract.OtherRequest)
	if !c.endpoint.Has(target.Other) || row.Does != contract.Refuses || c.ops.Traits().Exclusive { // then that key is gone
		return nil
	}
	a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Other, c.Bed.Accounts.Users[0], c.key)
	switch {
	case err != nil:
		return fmt.Errorf("%w: other_body: %w", testbed.ErrUnreachable, err)
	case !a.Fits(row):
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.mismatch: another body under the used key was answered %s, and the contract %s: a run will call this a violation; if it is meant, correct contract.mismatch", a, row)})
	default:
		c.addSuccess("other_body: under the used key it was answered %s", a)
	}
	return nil
}
