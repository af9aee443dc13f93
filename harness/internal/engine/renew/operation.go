package renew

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/target/renewal"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

const (
	moment      = 15 * time.Millisecond   // in which a write arrives that nobody waits for
	watchFor    = 1200 * time.Millisecond // after the first answer; long enough for a job that runs every second
	promisedFor = 8 * time.Second         // the same, if that answer says that the work comes later
)

// operation is what a request and its repetition have done.
type operation struct {
	answer  service.Answer
	err     error // the request, or its setup, got no usable answer
	changes []effect.Change
	marks   marks // none unless it has succeeded
	work    marks // the places that its repetition has left alone
}

func (o operation) succeeded() bool { return o.marks != nil }

// does reports whether the operation has succeeded, and has some marks.
func (o operation) does(wanted marks) bool { return o.succeeded() && o.marks.covers(wanted) }

// send sends the request of a target to the first process, and repeats it. It waits for the wanted marks; for nil, it
// watches what comes.
func (e *experiment) send(ctx context.Context, t target.Target, w renewal.Way, wanted marks) (o operation) {
	w.Lingers = e.lag
	c := service.NewClient(e.bed)
	c.Target, c.Alike = t.RenewedBy(w), true
	c.OnFresh = func() func() { // what the setup changes does not count
		e.observer.Begin(ctx)
		return func() {}
	}
	ask := e.First
	if wanted != nil || ask == nil {
		ask = askFresh
	}
	if _, o.err = e.bed.Replicas[0].RestartExited(ctx); o.err != nil { // it may have exited over the last request
		return o
	}
	var key string
	if key, o.answer, o.err = ask(ctx, c); o.err != nil || o.answer.Refusal(t) != "" {
		return o
	}
	changes := func() []effect.Change { return e.ownChanges(ctx, w, key) }
	if wanted == nil {
		e.watch(ctx, changes, o.answer.Status == http.StatusAccepted)
	} else {
		e.await(ctx, changes, wanted.places())
	}
	o.changes = changes()
	o.marks = marksOf(o.changes)

	e.observer.Begin(ctx)
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	again, _ := c.Ask(ctx, e.bed.URLs()[0], endpoint, target.Usual, e.bed.Accounts.Users[0], key) // no answer is a mark too
	_, _ = tracker.End{Queues: e.bed, AtLeast: e.lag}.Await(ctx)                                  // Choose asks ctx
	o.work = o.marks.places().without(marksOf(changes()))
	for k := range o.work {
		o.marks[mark{k.table, k.column, "once"}] = true
	}
	o.marks[mark{detail: fmt.Sprint("answer ", o.answer.Status)}] = true
	o.marks[mark{detail: fmt.Sprint("repetition ", again.Status, bytes.Equal(again.Body, o.answer.Body))}] = true
	return o
}

func askFresh(ctx context.Context, c *service.Client) (key string, a service.Answer, err error) {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	if key, err = c.NewKey(ctx, user); err == nil {
		a, err = c.Ask(ctx, c.Bed.URLs()[0], endpoint, target.Usual, user, key)
	}
	return key, a, err
}

// watch gives the work of a first operation its time, and notes how late the last of it came.
func (e *experiment) watch(ctx context.Context, changes func() []effect.Change, promised bool) {
	e.bed.AwaitConsumers(ctx)
	early := changes()
	places := len(marksOf(early).places())
	end := tracker.End{AtLeast: max(watchFor, e.bed.Target.Effects()), Changed: func() bool {
		before := places
		places = max(places, len(marksOf(changes()).places()))
		return places > before
	}}
	if promised && !e.bed.FeedsItself() && e.bed.Target.Effects() == 0 {
		end.First = promisedFor
	}
	seen, err := end.Await(ctx) // Choose asks ctx
	if seen.Last > 0 {
		e.lag = seen.Last
	}
	if end.First > 0 {
		habit.Of(e.bed.Target).NothingFollows.Store(err == nil && len(early) > 0 && reflect.DeepEqual(early, changes()))
	}
}

// await waits until some marks are there, or should have come.
func (e *experiment) await(ctx context.Context, changes func() []effect.Change, wanted marks) {
	within := max(service.Promptly, e.bed.Target.Effects())
	if e.lag > 0 || len(e.bed.Companions) > 0 { // a worker that polls may have been early by chance
		within = max(within, 2*watchFor, 3*e.lag)
	}
	missing := func() bool { return !marksOf(changes()).covers(wanted) }
	_, _ = tracker.End{Queues: e.bed, Missing: missing, Within: within, AtLeast: moment}.Await(ctx) // Choose asks ctx
}

// ownChanges are those of the open window that may be work. Where a name has the user's key, it gets that of the
// operation, so that it has the same pattern as under any other key.
func (e *experiment) ownChanges(ctx context.Context, w renewal.Way, key string) []effect.Change {
	t := e.bed.Target
	changes := e.observer.WithoutJobRecords(e.observer.Window(ctx, effect.Tested).Changes)
	if w.Identical && t.Key.Value != "" {
		given := regexp.MustCompile(`(^|[^\pL\d])` + regexp.QuoteMeta(t.Key.Value) + `($|[^\pL\d])`)
		for i, c := range changes {
			if c.Store.HoldsKeys() {
				renamed := c
				if renamed.Row = given.ReplaceAllString(c.Row, "${1}"+key+"${2}"); renamed.TableName() != c.TableName() {
					changes[i] = renamed
				}
			}
		}
	}
	return slices.DeleteFunc(changes, func(c effect.Change) bool {
		return c.Store == effect.Unnamed || effect.Place{Table: c.TableName()}.In(t.NotCompared)
	})
}
