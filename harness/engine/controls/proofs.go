package controls

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file edits the data, and looks at what the service does then.

const (
	mostEdited = 4       // counts, and notes
	farOn      = 1 << 30 // fits a number of 32 bits

	// A client retries for less than an hour, and gives a key up after a day.
	longestRetry = time.Hour
	longestWait  = 24 * time.Hour
)

// Prove finds out what the counts and the notes in the controls are for. An edit that fails proves nothing.
func (l *Learner) Prove(ctx context.Context, c *service.Client) {
	if !l.observer.MayBackdate() || c.Target.Consumes() {
		return
	}
	keep := func(p effect.Place, shows effect.Meaning) {
		if shows != "" && l.observer.Active() {
			l.observer.Update(func(f *effect.Facts) {
				f.Declared.Proofs = append(slices.Clip(f.Declared.Proofs), effect.Proof{Place: p, Shows: shows})
			})
		}
	}
	e := editor{Learner: l, client: c, model: l.observer.Model()}
	counts, notes := e.model.Counts(), e.model.Notes()
	for _, count := range counts[:min(len(counts), mostEdited)] {
		keep(count.Place, e.moveOn(ctx, count))
	}
	for _, note := range notes[:min(len(notes), mostEdited)] {
		keep(note.Place, e.setBack(ctx, note))
	}
}

// editor sends requests around an edit. Their windows are no controls.
type editor struct {
	*Learner
	client *service.Client
	model  *effect.Model
	key    string
}

// ask sends a new request, or repeats the last one. An edit follows its setup, and may be nil.
func (e *editor) ask(ctx context.Context, isNew bool, edit capture.Edit) (a service.Answer, _ effect.Window, _ error) {
	c := e.client
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	o := operation.Operation{Purpose: operation.Control, Send: func(ctx context.Context) (_ operation.Sent, err error) {
		if edit != nil {
			err = e.observer.Edit(ctx, edit)
		}
		if err == nil {
			c.Hasty = edit != nil
			a, err = c.Ask(ctx, c.Bed.URLs()[0], endpoint, target.Usual, user, e.key)
			c.Hasty = false
		}
		return operation.Sent{Executed: isNew && contract.Success(a.Status)}, err
	}}
	if isNew {
		o.Prepare = func(ctx context.Context) (err error) {
			e.key, err = c.PrepareKey(ctx, user)
			return err
		}
	}
	if err := c.RateLimit(); err != nil { // it would wait in vain again
		return a, effect.Window{}, err
	}
	ended, err := e.ops.Run(ctx, o)
	if err == nil && !e.observer.Active() {
		err = errors.New("the capture has ended")
	}
	return a, ended.Window, err
}

// execute sends a new request, and returns what it has left at a place.
func (e *editor) execute(ctx context.Context, p effect.Place) (_ effect.Change, path string, found bool) {
	a, w, err := e.ask(ctx, true, nil)
	if err != nil || !contract.Success(a.Status) {
		return effect.Change{}, "", false
	}
	return e.model.LastWrite(w, p)
}

// moveOn takes a count beyond any limit for one request. After a rewind, that must be a repetition.
func (e *editor) moveOn(ctx context.Context, count effect.Count) effect.Meaning {
	written, path, found := e.execute(ctx, count.Place)
	if !found {
		return ""
	}
	row, isNew := capture.RowOf(written, path), e.ops.Traits().Accumulates
	deadline := e.observer.Deadline(ctx, row)
	was, far := delta.At(written.New, path).Float(), float64(-farOn)
	if count.Rises {
		far = farOn
	}
	if path == effect.KeyExpiry {
		was, far = float64(deadline.UnixMilli()), float64(deadline.Add(farOn*time.Second).UnixMilli())
	}
	if deadline.IsZero() && path == effect.KeyExpiry {
		return ""
	}
	a, w, err := e.ask(ctx, isNew, capture.Set{Group: row, Numbers: map[string]float64{path: far}})
	if moved, _, found := e.model.LastWrite(w, count.Place); found && moved.Row == written.Row {
		row.Row = moved.New
	}
	_ = e.observer.Edit(ctx, capture.Set{Group: row, Numbers: map[string]float64{path: was}}) // a key that has expired needs none
	isRefused := (a.Status/100 == 4 || a.SaysToWait()) && (isNew || a.Status != e.statusOfRepetition())
	if isRefused { // a limiter may have blocked the client with a further key
		e.observer.Expire(ctx, slices.DeleteFunc(w.Changes, func(c effect.Change) bool { return c.Old != nil }), math.MaxInt64)
	}
	if path == effect.KeyExpiry { // the capture compares a time to live with one that the service has set
		e.execute(ctx, count.Place)
	}
	switch lives := time.Until(deadline); {
	case err != nil:
		return ""
	case isRefused:
		return meaningOfRefusal(a.SaysToWait(), lives)
	case path == effect.KeyExpiry && contract.Success(a.Status):
		return effect.Granted
	}
	return ""
}

// meaningOfRefusal is sure only where the answer and the time to live of the count agree.
func meaningOfRefusal(saysToWait bool, lives time.Duration) effect.Meaning {
	switch {
	case saysToWait && lives <= longestWait:
		return effect.RateLimit
	case !saysToWait && lives > longestRetry:
		return effect.Quota
	}
	return effect.MayBeQuota
}

func (e *editor) statusOfRepetition() (status int) {
	for _, w := range e.observer.Facts().Controls {
		if w.Kind == effect.Repetition {
			status = w.Status
		}
	}
	return status
}

// setBack gives a note its earlier value after an execution, and repeats the request. The next rewind ends that edit.
func (e *editor) setBack(ctx context.Context, note effect.Note) effect.Meaning {
	written, column, found := e.execute(ctx, note.Place)
	row := capture.RowOf(written, column)
	if !found || len(row.By) == 0 {
		return ""
	}
	_, w, err := e.ask(ctx, false, capture.Assign{Group: row, Column: column, To: note.Earlier})
	if err != nil || !e.model.RewritesOnly(w, note.Place) {
		return ""
	}
	return note.IfRewritten
}
