// Package observe records what a service changes: in controls, and under test. It makes the facts of package effect.
package observe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// readOnlyWithin bounds one look at the database of a running service, all of which must be read.
const readOnlyWithin = 2 * time.Second

// Observer divides the changes in a testbed into windows. It returns no errors: what it could not record becomes a fact,
// which the judge reports. Only Executions may be called beside other methods.
type Observer struct {
	bed    *testbed.Testbed
	opened time.Time
	facts  effect.Facts
	model  *effect.Model

	net         bool // see KeepNetChanges
	delayedJobs DelayedJobs
	gaps        []duty.Gap
	failedJobs  int // when the window was opened

	sharedSessions []effect.Session // of the last fresh control; see checkSessions

	mu       sync.Mutex        // guards the following
	recorder *capture.Recorder // nil if nothing is captured
	pending  []effect.Change   // of the window that is open
	witness  *effect.Witness
	ended    []effect.Lease // see EndLeases
	calls    int            // how many of Recorder.Calls are known
	uses     map[string]int // of unnamed addresses, at the last look

	workerLine func() string // that would start the worker of the project
}

// Open begins to capture the stores of a testbed, except those that the caller names. The caller must Close the observer.
func Open(ctx context.Context, bed *testbed.Testbed, started time.Time, without ...*store.Named) (*Observer, Windows) {
	t := bed.Target
	o := &Observer{bed: bed, opened: time.Now()}
	o.workerLine = sync.OnceValue(func() string { return t.Project().WorkerLine(t.Start.Command) })
	o.facts = effect.Facts{Started: started, Declared: effect.Declared{
		NotCompared: t.NotCompared, Once: append(t.Mail.Kinds(mailbox.Repeated), t.Once...),
		MayLose:   slices.Concat(t.Mail.Kinds(mailbox.Lost), t.LosableCalls(), t.PublishedTo(effect.MessagesTo, target.MayBeLost)),
		MayRepeat: append(t.Mail.Kinds(mailbox.Repeated), t.PublishedTo(effect.MessagesTo, target.MayBeRepeated)...),
		Shared:    t.Running(), NoEvidence: len(t.Evidence.Sources()) == 0,
		NoKeys: t.Key.In == target.KeyInNone, OnceCalls: t.OnceCalls(), Consumer: t.Consumes(),
		Workers: len(t.Companions) > 0, Scheduler: len(t.Companions) > 0 && target.HasScheduler(t),
		AuditsReplays: contract.AuditsReplays(t.Contract.Profile),
	}}
	for _, process := range t.Project().NotRun {
		o.NotChecked(process)
	}
	o.noteOtherStores()
	switch {
	case t.Running() && bed.SQLStore() == nil:
		o.facts.NoCapture = "the service runs already, and database.url is missing"
	case t.Running() && t.Evidence.By == target.ByOperation:
		o.facts.NoCapture = "the service runs already, and each of its rows must belong to an operation of the run"
	default:
		o.fail(o.connect(ctx, without))
	}
	return o, Windows{o}
}

func (o *Observer) connect(ctx context.Context, without []*store.Named) (err error) {
	ctx, cancel := o.bounded(ctx)
	defer cancel()
	running := o.bed.Target.Running()
	recorder, err := capture.Open(ctx, o.bed.Attached(), running, without...)
	if err != nil {
		return err
	}
	if running && o.bed.SQLStore().Driver.Notifies {
		o.NotChecked("messages of NOTIFY, because the service runs already")
	}
	o.recorder = recorder
	tablesOf := func(sql string) (tables []string) {
		if sql != "" {
			tables, _ = recorder.TablesOf(ctx, o.bed.SQLStore(), sql) // a wrong query is reported when the evidence is read
		}
		return tables
	}
	e, d := o.bed.Target.Evidence, &o.facts.Declared
	d.Counted, d.Elsewhere = tablesOf(e.Executions), append(tablesOf(e.Records), tablesOf(e.Replays)...)
	return nil
}

func (o *Observer) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.bed.Target.Running() {
		return context.WithTimeout(ctx, readOnlyWithin)
	}
	return linger.Reading(ctx, 2*time.Minute) // a read that is cut off loses changes
}

// fail ends the capture after an error. The database of a running service may be too large, or closed to the harness.
func (o *Observer) fail(err error) {
	switch {
	case err == nil:
		return
	case o.bed.Target.Running():
		o.facts.NoCapture, o.facts.Controls, o.model = "the database of the running service could not be read: "+err.Error(), nil, nil
	default:
		o.Missing("the changes of the service could not be captured, so no effect was compared: " + err.Error())
	}
	o.Close()
}

// Close ends the capture.
func (o *Observer) Close() {
	if o == nil || o.recorder == nil {
		return
	}
	ctx, cancel := o.bounded(context.Background())
	defer cancel()
	_ = o.recorder.Close(ctx) // everything was read
	o.recorder = nil
}

// Active reports whether changes are captured.
func (o *Observer) Active() bool { return o != nil && o.recorder != nil }

// Facts are what was recorded. After an error that the view has caused, they may lack work of the service.
func (o *Observer) Facts() effect.Facts {
	f := o.facts
	if why := o.bed.Guard().ViewError(); why != "" {
		f.Missing = schedule.AddNew(slices.Clip(f.Missing), why)
	}
	return f
}

// Update changes the facts.
func (o *Observer) Update(change func(*effect.Facts)) {
	change(&o.facts)
	o.model = nil
}

// Missing notes a comparison that applies, and could not be made.
func (o *Observer) Missing(why string) {
	o.Update(func(f *effect.Facts) { f.Missing = schedule.AddNew(f.Missing, why) })
}

// LeaveOpen notes a place that could not be compared. why is in whole sentences. harmlessIf says when not_compared may name it.
func (o *Observer) LeaveOpen(p effect.Place, why, harmlessIf string) {
	o.Update(func(f *effect.Facts) {
		f.Open = schedule.AddNew(f.Open, effect.OpenPlace{Place: p, Why: why, HarmlessIf: harmlessIf})
	})
}

// NotChecked notes what is out of reach by design. Work that a pass needs is a duty.Gap instead.
func (o *Observer) NotChecked(what string) {
	o.Update(func(f *effect.Facts) { f.NotChecked = schedule.AddNew(f.NotChecked, what) })
}

// AddControl adds a window to the controls.
func (o *Observer) AddControl(w effect.Window) {
	o.Update(func(f *effect.Facts) { f.Controls = append(f.Controls, w) })
	o.checkSessions(w)
}

// Model is what the controls so far show.
func (o *Observer) Model() *effect.Model {
	if o.model == nil {
		o.model = effect.Classify(o.facts)
	}
	return o.model
}

// SkipTraffic ends the capture before the traffic of a run, so that it costs nothing.
func (o *Observer) SkipTraffic(ctx context.Context, why string) {
	o.Update(func(f *effect.Facts) { f.NoTraffic = why })
	o.End(ctx)
}

// End ends the capture, and removes what it has installed in the stores.
func (o *Observer) End(ctx context.Context) {
	if o.Active() {
		o.fail(o.recorder.Remove(ctx))
	}
	o.Close()
}

// collect adds what was committed meanwhile to the open window, and returns it. The caller holds mu.
func (o *Observer) collect(ctx context.Context) []effect.Change {
	if !o.Active() {
		return nil
	}
	ctx, cancel := o.bounded(ctx)
	defer cancel()
	changes, err := o.recorder.Read(ctx)
	o.noteUnseen()
	o.declareCalls()
	o.fail(err)
	for _, why := range o.bed.Ledger.Unread(o.opened) {
		if !slices.Contains(o.facts.Missing, why) {
			o.Missing(why)
		}
	}
	changes = append(o.withoutBackdating(changes), o.usesOfUnnamed()...)
	if o.witness != nil {
		o.witness.Note(changes)
	}
	o.pending = append(o.pending, changes...)
	return changes
}

// declareCalls adds what the target file says about the kinds of calls that are new.
func (o *Observer) declareCalls() {
	for _, call := range o.recorder.Calls()[o.calls:] {
		o.calls++
		o.allowRepeats(call)
		if known := o.facts.Declared.UndeclaredCalls; call.Undeclared && !slices.Contains(known, call.Kind) {
			o.Update(func(f *effect.Facts) { f.Declared.UndeclaredCalls = append(slices.Clip(known), call.Kind) })
		}
	}
}

// allowRepeats declares a call if its service has once: [], which says that all of its calls may be repeated.
func (o *Observer) allowRepeats(call capture.Call) {
	once, declared := o.bed.Target.Calls[call.Service].Once, o.facts.Declared.NotCompared
	if once != nil && len(once) == 0 && !slices.Contains(declared, call.Kind) {
		o.Update(func(f *effect.Facts) { f.Declared.NotCompared = append(slices.Clip(declared), call.Kind) })
	}
}

// begin opens a new window.
func (o *Observer) begin(ctx context.Context) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.collect(ctx); o.witness != nil {
		o.witness.Forget()
	}
	o.pending, o.ended, o.failedJobs = nil, nil, o.bed.Attached().Jobs.Failed()
}

// reopen opens a window that begins with the changes of an earlier one.
func (o *Observer) reopen(ctx context.Context, changes []effect.Change) {
	o.begin(ctx)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.pending = slices.Clip(changes); o.witness != nil {
		o.witness.Note(changes)
	}
}

// window returns the open window, which stays open.
func (o *Observer) window(ctx context.Context, kind effect.Kind) effect.Window {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.collect(ctx)
	o.noteSessions()
	return effect.Window{Kind: kind, End: time.Now(), Changes: slices.Clip(o.pending), Ended: slices.Clip(o.ended)}
}

// take returns the open window, and opens the next.
func (o *Observer) take(ctx context.Context, kind effect.Kind) effect.Window {
	w := o.window(ctx, kind)
	o.pending, o.failedJobs = nil, o.bed.Attached().Jobs.Failed()
	return w
}

// Without leaves what a function changes, such as by setup requests, out of the open window.
func (o *Observer) Without(ctx context.Context, do func() error) error {
	if !o.Active() {
		return do()
	}
	before := o.take(ctx, effect.Tested)
	err := do()
	o.take(ctx, effect.Tested)
	o.pending = before.Changes
	return err
}

// FindWitness looks for a table that shows the executions of each key, if the target file has no evidence. It returns
// its name; "" for none. With several endpoints, each may write to another table.
func (o *Observer) FindWitness() string {
	t := o.bed.Target
	if !o.Active() || !o.facts.Declared.NoEvidence || len(t.AllEndpoints()) > 1 || o.facts.Declared.Identical {
		return ""
	}
	if o.witness = o.Model().Witness(max(1, t.AllEndpoints()[0].Effect.Rows)); o.witness == nil {
		return ""
	}
	return o.witness.Table
}

// DropWitness ends what FindWitness has begun.
func (o *Observer) DropWitness() { o.witness = nil }

// Executions lists the rows of that table in the open window: those of a key, or of all keys for "".
func (o *Observer) Executions(ctx context.Context, key string) ([]evidence.Execution, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.collect(ctx); !o.Active() {
		return nil, errors.New(strings.Join(o.facts.Missing, "; "))
	}
	return o.witness.Executions(key), nil
}

// NoteDatabaseCrash says what the capture misses when PostgreSQL is killed.
func (o *Observer) NoteDatabaseCrash() {
	const what = "rows that a crash of PostgreSQL removes from UNLOGGED tables"
	switch {
	case !o.bed.Target.MayLoseTables():
	case o.facts.Declared.NoEvidence:
		o.Missing(what + " cannot be captured; write evidence.executions")
	default:
		o.NotChecked(what + ", unless the evidence shows them")
	}
}

// SkipIDs leaves a gap in the ids of the tables that some changes have numbered, so that no counter runs in step with them.
func (o *Observer) SkipIDs(ctx context.Context, changes []effect.Change) {
	o.fail(o.recorder.SkipIDs(ctx, effect.Numbered(changes)))
}
