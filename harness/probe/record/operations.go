package record

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
)

// One route may have several operations, such as the mutations of POST /graphql. This file keeps one request of each,
// and accounts for all others.

// asked is what was heard of the requests of one route that have the same intent.
type asked struct {
	intent
	variants int   // requests that were kept
	worked   bool  // a success has changed something
	quiet    *Kept // a success without a change
	last     *Kept // stands for the last success
	refusal  Missed
	unseen   map[string]Missed // by shape: the successes whose changes are not known, or that found no room
}

func (of *route) askedBy(i intent) *asked {
	if of.asked[i.String()] == nil {
		of.asked[i.String()] = &asked{intent: i, unseen: map[string]Missed{}}
	}
	return of.asked[i.String()]
}

// refuse notes a refusal. Tests send wrong types on purpose, so the verdict needs only a click, a procedure that
// exists, or a request that has broken the service.
func (a *asked) refuse(status int, how string, isClick bool) {
	exists := status != http.StatusNotFound && status != http.StatusMethodNotAllowed
	needed := !a.onlyReads && (status >= http.StatusInternalServerError || exists && (isClick || a.procedure != ""))
	if !a.refusal.Failed {
		a.refusal = Missed{Why: "no request succeeded; one was " + how, Reads: !needed, Failed: needed}
	}
}

// keep keeps a success unless a kept request is the same operation. Then it only needs a test if it is the first to
// leave enough for a retry. isEarly says that it is among the first of its shape and its route.
func (r *recorder) keep(of *route, a *asked, k *Kept, isEarly bool) {
	of.shapes[k.form]++
	of.looks[k.form]++
	if len(k.Changes) == 0 {
		of.quiet, a.quiet = morePromising(of.quiet, k), morePromising(a.quiet, k)
		return
	}
	a.worked = true
	moves := movesOf(k.Changes)
	if !slices.Concat(of.taken, moves).hidesRetry() {
		of.shapes[k.form] = triesOfShape
	}
	k.hasNewMark = isEarly && of.noteMarks(k, moves)
	same := r.sameAs(of, k, isEarly)
	switch {
	case same != nil && (same.sparing != nil || !takenBy(movesOf(same.Changes)).lacks(moves)):
		a.last = cmp.Or(same.sparing, same)
		a.last.standFor(k)
	case a.variants == mostVariants:
		a.unseen[""] = Missed{Why: fmt.Sprintf("its requests do more than %d different things; record a part of the tests", mostVariants)}
	case !r.hasRoom(of, k):
		a.unseen[""] = Missed{Why: r.Full}
	default:
		if same != nil {
			same.sparing = k
		}
		a.variants++
		a.last = k
		of.kept = append(of.kept, k)
		r.Kept = append(r.Kept, k)
		nameOperations(of.kept)
	}
}

// morePromising chooses between two successes without a change. first may be nil.
func morePromising(first, next *Kept) *Kept {
	if first == nil || next.Status == http.StatusAccepted || first.did.onlyReads && !next.did.onlyReads {
		return next
	}
	return first
}

// sameAs returns the kept request of the same operation; nil for none. All pages may count a visit in one way, so a GET
// without a new mark is compared with those of the other routes too.
func (r *recorder) sameAs(of *route, k *Kept, isEarly bool) *Kept {
	repeats := func(known *Kept) bool { return k.click == nil && (known.form == k.form || !isEarly) }
	for _, known := range of.kept {
		if known.did.isSame(k.did, repeats(known)) {
			return known
		}
	}
	for _, known := range of.kept {
		if known.differsOnlyInUpkeep(k, repeats(known)) {
			return known
		}
	}
	if !of.isGET || k.hasNewMark {
		return nil
	}
	for _, known := range r.Kept {
		if known.Method == http.MethodGet && !known.did.contradicts(k.did) {
			return known
		}
	}
	return nil
}

// standFor notes a request of the same operation.
func (k *Kept) standFor(other *Kept) {
	k.Equal++
	k.traits = k.traits.sharedWith(other.traits)
	k.noteOtherFields(other)
	if other.Route != k.Route || other.did.String() != k.did.String() {
		k.EqualNames = setOf(append(k.EqualNames, withLabel(other.Route, other.did.String())))
	}
}

// noteMarks adds what a request has changed to the marks of its route, and reports whether any of that is new.
func (of *route) noteMarks(k *Kept, moves []move) (isNew bool) {
	marks := append(marksOf(k.Changes), k.actionMarks()...)
	if !of.taken.lacks(moves) && !slices.ContainsFunc(marks, func(m string) bool { return !of.marks[m] }) {
		return false
	}
	of.taken = append(of.taken, moves...)
	for _, m := range marks {
		of.marks[m] = true
	}
	return true
}

// accountFor lists the intents of a tested route for which no kept request stands. One without a change gets a check,
// since its work may be late.
func (r *recorder) accountFor(of *route) {
	checks := 0
	for _, label := range slices.Sorted(maps.Keys(of.asked)) {
		a := of.asked[label]
		switch {
		case a.worked || a.onlyReads || len(of.kept[0].Changes) == 0 && of.kept[0].did.String() == label:
		case a.quiet != nil && checks == mostVariants:
			r.addMissed(of.Name, label, Missed{Why: fmt.Sprintf("it showed no change, and only %d such requests of a route get a check", checks)})
		case a.quiet != nil && !r.hasRoom(of, a.quiet):
			r.addMissed(of.Name, label, Missed{Why: r.Full})
		case a.quiet != nil:
			checks++
			a.quiet.Name, a.quiet.MayBeIgnored = r.freeName(of.Name, label), a.procedure == ""
			r.Quiet = append(r.Quiet, a.quiet)
		case a.refusal.Why != "" && len(a.unseen) == 0 && (label != "" || a.refusal.Failed):
			r.addMissed(of.Name, label, a.refusal)
		}
		for _, shape := range slices.Sorted(maps.Keys(a.unseen)) {
			if m := a.unseen[shape]; (shape == "" || of.looks[shape] == 0) && !a.onlyReads {
				m.Reads = m.Reads && (a.worked || a.quiet != nil)
				r.addMissed(of.Name, label, m)
			}
		}
	}
}

// freeName names requests of a route so that no tested request has that name.
func (r *Recording) freeName(route, label string) string {
	name := withLabel(route, label)
	isTaken := func(k *Kept) bool { return k.Name == name || name == route && k.Route == route }
	for slices.ContainsFunc(r.Kept, isTaken) || slices.ContainsFunc(r.Quiet, isTaken) {
		name += " (further requests)"
	}
	return name
}

// addMissed lists requests of a route as untested, once. A reason that the verdict needs replaces an earlier one.
func (r *Recording) addMissed(route, label string, m Missed) {
	m.Name = r.freeName(route, label)
	at := slices.IndexFunc(r.Missed, func(known Missed) bool { return known.Name == m.Name })
	if at < 0 {
		r.Missed = append(r.Missed, m)
	} else if !m.Reads {
		r.Missed[at] = m
	}
}

// IsSameOperation reports whether two kept requests differ only in how much of a stock they leave.
func (k *Kept) IsSameOperation(other *Kept) bool { return k.sparing == other || other.sparing == k }

// MayMeet reports whether two operations of one route are worth a race as they were sent, such as two events of a
// webhook. Two procedures are like two routes, and need a common table.
func (k *Kept) MayMeet(other *Kept) bool {
	related := k.did.procedure == other.did.procedure || len(common(k.did.tables, other.did.tables)) > 0
	return k.Route == other.Route && related
}
