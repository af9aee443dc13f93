package renew

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// sample is what a request and its repetition have done.
type sample struct {
	answer  service.Answer
	err     error // the request, or its setup, got no usable answer
	changes []effect.Change
	marks   marks // none unless it has succeeded
	work    marks // the places that its repetition has left alone
}

func (o sample) succeeded() bool { return o.marks != nil }

// does reports whether the operation has succeeded, and has some marks.
func (o sample) does(wanted marks) bool { return o.succeeded() && o.marks.covers(wanted) }

// send sends the request of a target to the first process, and repeats it. It waits for the wanted marks; for nil, it
// watches what comes.
func (e *experiment) send(ctx context.Context, t target.Target, w renewal.Way, wanted marks) (o sample) {
	purpose := operation.Candidate
	if wanted == nil {
		purpose = operation.Reference
	}
	e.ops.Try(w)
	c := e.ops.Client(purpose)
	c.Target, c.Alike = t.RenewedBy(w), true
	ask := e.First
	if wanted != nil || ask == nil {
		ask = askFresh
	}
	if o.err = e.ops.Keeper().Revive(ctx, 1); o.err != nil { // it may have exited over the last request
		return o
	}
	var key string
	if key, o.answer, o.err = ask(ctx, c); o.err != nil || o.answer.Refusal(t) != "" {
		return o
	}
	marksIn := func(window effect.Window) marks { return marksOf(e.ownChanges(window, w, key)) }
	sent := expect(o.answer, wanted, marksIn)
	if e.needsAll && len(wanted) > 0 && !wanted[answerMark(o.answer)] { // as when a form shows its error with status 200
		sent.Enough = func(effect.Window) bool { return true }
	}
	ended, err := e.ops.End(ctx, purpose, sent)
	if err == nil && wanted == nil && e.Succeeded != nil {
		err = e.Succeeded(ctx, e.ops, o.answer)
		e.Succeeded = nil
	}
	if err != nil {
		return sample{err: err}
	}
	var again service.Answer
	repeated, err := e.ops.Run(ctx, operation.Operation{Purpose: operation.Candidate, Send: func(ctx context.Context) (operation.Sent, error) {
		endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
		again, _ = c.Ask(ctx, e.bed.URLs()[0], endpoint, target.Usual, e.bed.Accounts.Users[0], key) // no answer is a mark too
		return operation.Sent{}, nil
	}})
	if err != nil {
		return sample{err: err}
	}
	o.changes = e.ownChanges(ended.Window, w, key)
	o.marks = marksOf(o.changes)
	o.work = o.marks.places().without(marksIn(repeated.Window))
	for k := range o.work {
		o.marks[mark{k.table, k.column, "once"}] = true
	}
	o.marks[answerMark(o.answer)] = true
	o.marks[repetitionMark(o.work, o.answer, again)] = true
	return o
}

func answerMark(a service.Answer) mark { return mark{detail: fmt.Sprint("answer ", a.Status)} }

// repetitionMark describes the answer to a repetition that has left some work out. If it has left none out, an equal body
// is no replay: two log-ins get the same token whenever they fall into one second.
func repetitionMark(leftOut marks, first, again service.Answer) mark {
	replays := len(leftOut) > 0 && bytes.Equal(again.Body, first.Body)
	return mark{detail: fmt.Sprint("repetition ", again.Status, replays)}
}

func askFresh(ctx context.Context, c *service.Client) (key string, a service.Answer, err error) {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	if key, err = c.NewKey(ctx, user); err == nil {
		a, err = c.Ask(ctx, c.Bed.URLs()[0], endpoint, target.Usual, user, key)
	}
	return key, a, err
}

// expect describes a success whose work must have the wanted marks. For nil, each new place counts as work.
func expect(a service.Answer, wanted marks, marksIn func(effect.Window) marks) operation.Sent {
	sent := operation.Sent{Executed: true, Promised: a.Status == http.StatusAccepted}
	if wanted != nil {
		sent.Enough = func(w effect.Window) bool { return marksIn(w).covers(wanted.places()) }
		return sent
	}
	places := 0
	sent.Grew = func(w effect.Window) bool {
		before := places
		places = max(places, len(marksIn(w).places()))
		return places > before
	}
	return sent
}

// ownChanges are those of a window that may be work. Where a name has the user's key, it gets that of the
// operation, so that it has the same pattern as under any other key.
func (e *experiment) ownChanges(window effect.Window, w renewal.Way, key string) []effect.Change {
	t := e.bed.Target
	isOfStart := func(c effect.Change) bool { return c.Store == effect.Calls && slices.Contains(e.StartCalls, c.Table) }
	changes := slices.DeleteFunc(slices.Clone(measure.MayBeWork(e.ops, window.Changes)), isOfStart)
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
	return measure.MayBeWork(e.ops, changes) // not_compared may have the new name
}
