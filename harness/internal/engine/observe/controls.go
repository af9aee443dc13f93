package observe

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

const (
	moment  = 10 * time.Millisecond   // after an answer, in which a write that nobody waits for arrives
	idleFor = 1200 * time.Millisecond // long enough for a job that runs every second

	// longestIdle bounds an idle control that lasts as long as a test did.
	longestIdle = 20 * time.Second
)

// Request is the request of a control, with its setup done.
type Request struct {
	Key  string
	Body string
	Send func(context.Context) (status int, answer []byte, err error)
}

// Prepare makes the n-th request of the controls, under a new key. Its kind is Fresh, Refusal, Keyless or Other.
type Prepare func(ctx context.Context, kind effect.Kind, n int) (Request, error)

// The sequences of controls. A repetition belongs to the fresh request before it.
var (
	short   = []effect.Kind{effect.Fresh, effect.Repetition, effect.Fresh} // if each one takes the time of a queue
	quick   = []effect.Kind{effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh, effect.Fresh}
	careful = []effect.Kind{
		effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh,
	}
)

// OtherDeliveries is what a probe does not check if it sends only one of the deliveries of an operation.
func OtherDeliveries(t target.Target) string {
	return schedule.OtherDeliveries + ". They are sent by idemstorm test, and by explore --keys same --requests " + strings.Join(t.Deliveries(), ",")
}

// Learn runs the controls that classify the places of the service, and further ones twice each. If they show anything
// unusual, it finds out what changes without a request and what changes late, and runs them again with more time.
func (o *Observer) Learn(ctx context.Context, prepare Prepare, further ...effect.Kind) {
	if !o.Active() {
		return
	}
	defer o.noteCalls()
	if o.bed.Target.Deliveries() != nil {
		o.NotChecked(OtherDeliveries(o.bed.Target))
	}
	first := quick
	if !o.Settles && !o.Rested {
		sleep(ctx, o.wait) // for the jobs of earlier requests
	}
	if o.awaitControl(ctx, 0); o.wait > 0 {
		first = short
	}
	further = slices.Concat(further, further)
	o.Begin(ctx)
	if !o.send(ctx, prepare, slices.Concat(further, first), max(o.wait, moment)) {
		return
	}
	sleep(ctx, service.Promptly)
	tail := o.Take(ctx, effect.Tested)
	// Without evidence, nothing else would show that a worker is still to act.
	awaited := o.facts.Declared.NoEvidence && !o.Settles && o.wait == 0 && (o.accepted || len(o.bed.Companions) > 0 || len(o.Model().Controls().Missing) > 0)
	if o.Model().Quiet(tail) && !o.Model().NeedsCare() && !awaited && !o.Thorough {
		return
	}
	before := o.Model()
	rest := o.idle(ctx, 0)
	late := !o.Model().Quiet(rest[0]) || !o.Model().Quiet(tail)
	awaited = awaited && !o.bed.FeedsItself()
	hasWorker := service.CalledCompanions(o.bed) < len(o.bed.Target.Companions)
	expected := awaited && !late && (o.accepted || hasWorker || len(before.Controls().Missing) > 0)
	watched := "a second"
	if o.wait == 0 && (o.Thorough && !o.bed.Target.Running() || expected && o.accepted) {
		waits := expected && !habit.Of(o.bed.Target).NothingFollows.Load()
		if late = o.findLateWork(ctx, prepare, before, rest, waits) || late; expected {
			watched = latest.String()
		}
	}
	if awaited && !late {
		o.NotChecked("work that comes more than " + watched + " after its " + o.bed.Target.Words().Answer + "; effects_within says how long to wait for it")
	}
	rest = append(rest, o.restPrepared(ctx, prepare)...)
	mayPoll := !o.silent && !o.Settles && !o.bed.FeedsItself() // and nothing shows the end of its work
	if late = late || mayPoll && hasSlipped(o.facts.Controls); !late && !o.Model().NeedsCare() {
		return
	}
	o.Update(func(f *effect.Facts) {
		for i := range len(f.Controls) - len(rest) {
			f.Controls[i].Kind = effect.WarmUp
		}
		f.Declared.Deferred = f.Declared.Deferred || late
	})
	if late { // a worker that polls may have been early by chance
		o.wait = max(o.wait, idleFor+service.Promptly)
	}
	wait := max(o.wait, service.Promptly/2)
	if awaited && hasWorker { // nothing shows the end of its work, which must not fall into the next control
		wait = max(wait, idleFor)
	}
	o.send(ctx, prepare, slices.Concat(further, careful), wait)
}

// restPrepared shows what a timer does for an operation that has had its setup, and no request.
func (o *Observer) restPrepared(ctx context.Context, prepare Prepare) []effect.Window {
	if len(o.bed.Target.Setup) == 0 || !o.Model().NeedsPrepared() {
		return nil
	}
	if _, err := prepare(ctx, effect.Fresh, len(o.sent)); err != nil { // the next control says why
		return nil
	}
	w := o.Rest(ctx, effect.Prepared, 0)
	o.AddControl(w)
	return []effect.Window{w}
}

// noteCalls tells the target which calls a fresh request makes. Those of the start or of a log-in do not count.
func (o *Observer) noteCalls() {
	var executions [][]string
	for _, w := range o.facts.Controls {
		var calls []string
		for _, c := range w.Changes {
			if w.Kind == effect.Fresh && c.Store == effect.Calls {
				calls = append(calls, c.Table)
			}
		}
		executions = append(executions, calls)
	}
	o.bed.Target.NoteCalls(executions)
}

// awaitControl waits for the work that the service has queued for itself, and then for some time.
func (o *Observer) awaitControl(ctx context.Context, wait time.Duration) {
	if seen, err := (tracker.End{Queues: o.bed, AtLeast: wait}).Await(ctx); seen.Queued > 0 && err == nil {
		o.Missing("the service has queued work for itself, and has not finished it. If that takes longer, write effects_within: 1m")
	}
	o.NoteQueues()
}

// Rest returns what changes while the service gets no request for about some time.
func (o *Observer) Rest(ctx context.Context, kind effect.Kind, d time.Duration) effect.Window {
	sleep(ctx, min(max(d, idleFor), longestIdle))
	return o.Take(ctx, kind)
}

// idle sends no request for a while, and returns the windows. What changes only at first is late work of requests. What
// goes on is the work of a job.
func (o *Observer) idle(ctx context.Context, d time.Duration) (windows []effect.Window) {
	rest := func(kind effect.Kind, d time.Duration) {
		windows = append(windows, o.Rest(ctx, kind, d))
		o.AddControl(windows[len(windows)-1])
	}
	o.Take(ctx, effect.Tested)
	before := rewinder.Sent(o.bed)
	defer func() { o.silent = rewinder.Sent(o.bed) == before }()
	rest(effect.Late, o.wait)
	if quiet := o.Model().Quiet(windows[0]); !quiet || d > idleFor {
		rest(effect.Idle, d)
	}
	if !o.Model().Quiet(windows[0]) { // the job may run seldom
		rest(effect.Idle, 4*idleFor)
	}
	return windows
}

// Confirm runs more controls after a difference, so that whatever recurs by count or by time shows in them too: as
// many requests as the service has had, within bounds, and a rest as long as the test took.
func (o *Observer) Confirm(ctx context.Context, prepare Prepare, requests int, took time.Duration) {
	const fewest, most, ofQueue = 32, 130, 2
	if requests = min(max(requests, fewest), most); o.wait > 0 || o.facts.Declared.Rewound { // then no count goes on
		requests = ofQueue
	}
	o.idle(ctx, took)
	fresh, began := slices.Repeat([]effect.Kind{effect.Fresh}, requests), time.Now()
	if !o.send(ctx, prepare, fresh[:ofQueue], max(o.wait, moment)) {
		return
	}
	if slowQueue := o.facts.Declared.Deferred && time.Since(began) > ofQueue*time.Second; !slowQueue {
		o.send(ctx, prepare, fresh[ofQueue:], max(o.wait, moment))
	}
}

// Mirror sends the controls of another testbed, so that this one comes to the same state and knows the same. It returns
// their windows, unless they overlap.
func (o *Observer) Mirror(ctx context.Context, prepare Prepare, of *Observer) (controls []effect.Window) {
	o.Begin(ctx)
	if o.send(ctx, prepare, of.sent, moment); of.wait == 0 {
		controls = o.facts.Controls
	}
	o.wait = of.wait
	o.Update(func(f *effect.Facts) { f.Controls = slices.Clone(of.facts.Controls) })
	return controls
}

// send runs controls one after the other. It reports whether all could be run.
func (o *Observer) send(ctx context.Context, prepare Prepare, kinds []effect.Kind, wait time.Duration) bool {
	var request Request
	for _, kind := range kinds {
		if kind == effect.Keyless && o.wait > 0 && o.requiresKey {
			continue // it would cost a wait, and show nothing
		}
		var err error
		if kind != effect.Repetition {
			request, err = prepare(ctx, kind, len(o.sent))
			o.awaitSetup(ctx, wait)
		}
		o.sent = append(o.sent, kind)
		if err == nil {
			err = o.sendOne(ctx, request, kind, wait)
		}
		if err != nil {
			o.Missing("effects could not be compared, because a single " + o.bed.Target.Words().Request + " without a fault failed: " + err.Error())
		}
		if err != nil || !o.Active() {
			return false
		}
	}
	return true
}

// awaitSetup leaves the changes of setup requests out of the next window.
func (o *Observer) awaitSetup(ctx context.Context, wait time.Duration) {
	if len(o.bed.Target.Setup) > 0 {
		o.awaitControl(ctx, wait)
		o.Take(ctx, effect.Tested)
	}
}

func (o *Observer) sendOne(ctx context.Context, request Request, kind effect.Kind, wait time.Duration) error {
	files, compareDelayedJobs := o.beforeControl(kind), o.watchDelayedJobs(ctx, kind)
	status, answer, err := request.Send(ctx)
	if err != nil {
		return err
	}
	if o.Settles {
		wait = moment
	}
	o.awaitControl(ctx, wait)
	compareDelayedJobs()
	if kind == effect.Fresh && o.JobsGivenUp() > 0 {
		o.Missing("a job failed without a fault, and " + o.bed.Attached().Jobs.Names() + " gave it up. See the log of its worker")
	}
	w := o.Take(ctx, kind)
	w.Changes = append(w.Changes, o.filesOfControl(ctx, kind, files)...)
	o.accepted = o.accepted || status == http.StatusAccepted
	w.Key, w.Request, w.Answer = o.keyOf(request.Key), request.Body, string(answer)
	o.requiresKey = o.requiresKey || kind == effect.Keyless && status/100 == 4
	switch success := contract.Success(status); {
	case !o.Active(), !wasTaken(kind, status):
		return nil
	case kind == effect.Fresh && status == 0:
		return errors.New("it got no answer")
	case kind == effect.Fresh && !success:
		return errors.New("it was " + contract.Answered(status))
	case (kind == effect.Keyless || kind == effect.Other) && !success: // the service requires a key, or refuses the request
		return nil
	case kind == effect.Refusal && status/100 != 4:
		o.NotChecked("what a refused request changes, because the service did not refuse refused_body")
		return nil
	case kind == effect.Repetition && o.sent[len(o.sent)-2] == effect.Fresh:
		// From here on, no counter runs in step with the ids by chance.
		o.fail(o.recorder.SkipIDs(ctx, effect.Numbered(o.facts.Controls[len(o.facts.Controls)-1].Changes)))
	}
	o.AddControl(w)
	return nil
}

// WithClient prepares controls for the main endpoint. The server processes take turns.
func WithClient(c *service.Client) Prepare {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	return func(ctx context.Context, kind effect.Kind, n int) (Request, error) {
		key, err := c.NewKey(ctx, user)
		body, sent, urls := target.Usual, key, c.Bed.URLs()
		switch kind {
		case effect.Refusal:
			body = target.Refused
		case effect.Keyless:
			sent = ""
		case effect.Other:
			other := endpoint.OtherRequests[n%len(endpoint.OtherRequests)]
			return Request{Key: key, Send: func(ctx context.Context) (int, []byte, error) {
				a, err := c.AskOther(ctx, urls[n%len(urls)], endpoint, other, user, key)
				return a.Status, a.Body, err
			}}, err
		}
		filled := endpoint.Render(body, target.Values{Key: key, Saved: c.Bed.Saved(target.Sender{Key: key, User: user.ID})})
		return Request{Key: key, Body: string(filled.Body), Send: func(ctx context.Context) (int, []byte, error) {
			a, err := c.AskAs(ctx, urls[n%len(urls)], endpoint, body, user, key, sent)
			return a.Status, a.Body, err
		}}, err
	}
}

// Further lists the other controls that the target file has requests for.
func Further(t target.Target, keyless bool) (kinds []effect.Kind) {
	if t.Evidence.By == target.ByOperation { // its rows show what such requests do
		return nil
	}
	endpoint, _ := t.Endpoint(contract.ServiceRoute)
	if endpoint.Has(target.Refused) {
		kinds = append(kinds, effect.Refusal)
	}
	if len(t.Evidence.Sources()) == 0 { // they may leave their rows in another table than the witness
		kinds = append(kinds, slices.Repeat([]effect.Kind{effect.Other}, len(endpoint.OtherRequests))...)
	}
	// Without a key, equal requests may mean the same payment.
	body := func() string { return string(endpoint.Render(target.Usual, target.Values{Key: t.Key.NewKey()}).Body) }
	one, other := body(), body()
	keyless = keyless && !t.Renewal().Way().Rewinds && t.ClientsChooseKeys() && t.Contract.MissingKey.Does != "anything"
	if keyless && one != other && t.Key.In != target.KeyInPath && !endpoint.NoKey {
		kinds = append(kinds, effect.Keyless)
	}
	return kinds
}
