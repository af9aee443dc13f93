package record

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// call is a request that may change something, on its way through the recorder.
type call struct {
	Request
	of      *route
	asked   *asked
	form    string // its shape
	clicked *click // never nil

	unknownHashes []string // of persisted queries whose documents were not heard yet

	isEarly bool   // it is among the first of its shape and its route
	unseen  string // why its changes are not looked at, although they may be new; "" otherwise
}

// begin implements relay.begin.
func (r *recorder) begin(ctx context.Context, req Request) (end func(answer)) {
	var unknownHashes []string
	r.locked(func() { req, unknownHashes = r.persisted.complete(req) })
	var heard *exchange
	learn := func(a answer) {
		r.upkeep.finder.Hear(req.Header, a.header)
		r.locked(func() {
			heard = r.sessions.note(r.names.of(req), req, a)
			r.names.learn(req, a)
			r.ports.note(req, a)
			r.Failed = r.Failed || a.status >= http.StatusInternalServerError
		})
	}
	of := r.note(req)
	if of == nil {
		return learn
	}
	wants := req.intent()
	c := &call{Request: req, of: of, form: req.shape(), clicked: cmp.Or(req.click, &click{}), unknownHashes: unknownHashes}
	c.clicked.route, c.clicked.intent = of.Name, wants
	r.locked(func() { c.asked = of.askedBy(wants) })
	if !r.turns.await(ctx) {
		c.clicked.crowded = true
		r.locked(func() { r.noteCrowded(c) })
		return learn
	}
	k := &Kept{Request: req, Route: of.Name, form: c.form}
	var changes func(bool) []effect.Change
	if r.wants(c) {
		r.readLateCalls(false)
		var err error
		k.State, changes, err = r.stores.watch(context.WithoutCancel(ctx))
		r.since = changes
		if err != nil {
			c.unseen = err.Error()
		}
	}
	var unseen int
	r.locked(func() {
		of.calls++
		k.ordinal, unseen = of.calls, r.unseen
	})
	r.turns.noteSent()
	return func(a answer) {
		r.turns.noteAnswered()
		defer r.turns.end()
		learn(a)
		k.Status, k.Redirect, k.heard = a.status, strings.ReplaceAll(a.leadsTo(), "{id}", "*"), heard
		if changes != nil && a.succeeded() {
			k.Changes = r.readChanges(c, a, changes)
		}
		r.locked(func() {
			if k.State != nil {
				r.moveByData(c, k)
			}
			r.noteAnswer(c, k, a)
			c.clicked.crowded = k.State != nil && r.unseen > unseen
		})
	}
}

// readChanges gives a late write its time, if the request has not done its work yet. A page may read by POST. So a click
// that has asked a store and got 200 waits only the first time, and only if it keeps no other request waiting.
func (r *recorder) readChanges(c *call, a answer, changes func(wait bool) []effect.Change) []effect.Change {
	changed := changes(false)
	var isKnown, isNewIntent bool
	r.locked(func() { isKnown, isNewIntent = c.of.looks[c.form] > 0, !c.asked.worked && c.asked.quiet == nil })
	hasRead := c.click != nil && a.status == http.StatusOK && len(r.stores.statements().all) > 0
	onlyReads := c.of.isGET || c.asked.onlyReads || hasRead && (isKnown || r.turns.isAwaited())
	isWork := func(change effect.Change) bool { return !change.Expires || r.upkeep.isSession(change) } // and no claim
	mayBeLate := !slices.ContainsFunc(r.upkeep.work(changed), isWork) && !onlyReads && (c.isEarly || isNewIntent)
	if mayBeLate || len(c.clicked.lacks(workOf(changed))) > 0 {
		return slices.Concat(changed, changes(true))
	}
	return changed
}

// noteAnswer accounts for a request that has had its turn. k has no state if its changes were not looked at.
func (r *recorder) noteAnswer(c *call, k *Kept, a answer) {
	switch {
	case c.isOfSocket():
		work := r.upkeep.work(k.Changes)
		c.clicked.work = workOf(work)
		c.of.miss(overSocket, len(work) == 0 && c.unseen == "" && (c.of.Why == "" || c.of.Reads))
	case r.mayAskForDocument(c, k, a):
		c.clicked.awaitsDocument = true
		r.persisted.postpone(c.unknownHashes, func() { c.noteRefusal(k, a) })
	case !a.succeeded():
		c.noteRefusal(k, a)
	case c.unseen != "":
		c.of.miss(c.unseen, false)
		c.asked.unseen[c.form] = Missed{Why: c.unseen}
	case len(r.upkeep.work(k.Changes)) == 0 && contract.IsProtocolError(a.body):
		c.noteRefusal(k, a)
	case k.State != nil:
		r.noteSuccess(c, k, a)
	default:
		c.asked.noteOther(c.Request)
	}
}

// noteRefusal takes an answer whose status or body is an error.
func (c *call) noteRefusal(k *Kept, a answer) {
	if a.succeeded() {
		c.asked.refuse(a.status, "answered with an error in its body", c.click != nil)
		c.of.miss(c.asked.refusal.Why, false)
		c.of.Failed = true
	} else {
		c.of.refused(a.status)
		c.of.refusedAt = k.State
		c.asked.refuse(a.status, contract.Answered(a.status), c.click != nil)
	}
	c.asked.noteLoser(c.Request)
}

func (r *recorder) noteSuccess(c *call, k *Kept, a answer) {
	c.clicked.changes = slices.Clone(k.Changes)
	k.at = len(r.senders) - 1
	if c.of.isGET && r.upkeep.isAll(k, a) {
		k.Changes = nil
	}
	c.clicked.work, k.OnlySession = workOf(k.Changes), r.upkeep.onlySession(k.Changes)
	k.trace = r.upkeep.traceOf(k.Changes, r.stores.statements())
	k.Changes = r.upkeep.work(k.Changes)
	k.visited = visitedRows(k.Changes)
	k.did = behaviourOf(k, c.asked.intent, r.stores.statements())
	k.traits = traitsOf(k)
	if c.of.taken.hidesRetry() { // it may be kept, and is a rival all the same
		c.asked.noteOther(c.Request)
	}
	r.keep(c.of, c.asked, k, c.isEarly)
	c.clicked.kept, c.clicked.mainWork = k.Name, mainWorkOf(k.Changes)
	if c.isEarly || k.Name != "" {
		r.noteStep(k)
	}
	if last := c.asked.last; last != nil && last.Route == k.Route {
		c.asked.noteOther(c.Request)
	}
}

// noteCrowded takes a request that has passed without a turn. That of a command may be a call to its own mock.
func (r *recorder) noteCrowded(c *call) {
	const why = "it was only called while another request was open"
	c.of.miss(why, c.click == nil && (c.of.Why == "" || c.of.Reads))
	c.asked.unseen[c.form] = Missed{Why: why, Reads: c.click == nil}
	if c.writes() && !c.asked.onlyReads {
		r.unseen++
	}
}

// isAmongFirst reports whether a call is one of the first of its shape and its route. Each click counts as that.
func (c *call) isAmongFirst() bool {
	tries, known := c.of.shapes[c.form]
	return c.click != nil || tries < triesOfShape && (known || len(c.of.shapes) < earlyShapes)
}

// wants reports whether the changes of a request are looked at.
func (r *recorder) wants(c *call) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, known := c.of.shapes[c.form]
	isClick := c.click != nil // a form may come back with its errors any number of times
	c.isEarly = c.isAmongFirst()
	switch {
	case c.isTooLarge():
		c.unseen = tooLarge
	case r.Full != "":
		c.unseen = r.Full
	case !isClick && !known && len(c.of.shapes) >= mostShapes:
		c.unseen = fmt.Sprintf("only %d different requests of a route are looked at; record a part of the tests", mostShapes)
	}
	return c.unseen == "" && (isClick || c.of.looks[c.form] < mostLooksAtShape)
}
