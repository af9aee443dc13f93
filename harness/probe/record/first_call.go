package record

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// The first call of a route often does more than the later ones: it fills a cache, touches its session, or adds the row
// that they find. This file keeps such a call from becoming an operation of its own.

// trace is all that a success has changed and sent.
type trace struct {
	statements
	upkeep   []effect.Change // of its session, and the time of its visit
	work     []effect.Change // the others
	stampsAt [][2]string     // the rows of that work in which it has only set a first time, each with its table
}

func (u *upkeep) traceOf(changes []effect.Change, sent statements) trace {
	t := trace{statements: statements{all: sent.all, writes: sent.writes, keys: sent.keys}}
	for _, c := range changes {
		if u.isSession(c) || notesTime(c) {
			t.upkeep = append(t.upkeep, c)
			continue
		}
		if t.work = append(t.work, c); setsPresent(c) {
			t.stampsAt = append(t.stampsAt, rowOf(c))
		}
	}
	return t
}

// differsOnlyInUpkeep is behaviour.isSame for a later request, apart from sessions, visits and caches. Any lasting
// change that only the later request makes is work that the kept one would not test.
func (k *Kept) differsOnlyInUpkeep(later *Kept, repeats bool) bool {
	filled, work := split(k.trace.work, func(c effect.Change) bool { return k.trace.mayFill(c) && later.trace.onlyLooksAt(c) })
	refilled, laterWork := split(later.trace.work, func(c effect.Change) bool { return c.Expires && k.trace.onlyLooksAt(c) })
	if len(work) == 0 || len(laterWork) == 0 {
		return false
	}
	upkeep := slices.Concat(k.trace.upkeep, later.trace.upkeep, filled, refilled)
	first, next := k.behaviourWith(work, upkeep), later.behaviourWith(laterWork, upkeep)
	asksAlike := slices.Equal(first.selectors, next.selectors) && slices.Equal(first.words, next.words)
	loads := len(filled) > 0 && len(without(next.all, first.all)) == 0 || len(refilled) > 0 && len(without(first.all, next.all)) == 0
	if asksAlike && loads { // the further statements have read what the cache lacked
		first.all = next.all
	}
	return first.isSame(next, repeats)
}

func split(changes []effect.Change, is func(effect.Change) bool) (chosen, others []effect.Change) {
	for _, c := range changes {
		if is(c) {
			chosen = append(chosen, c)
		} else {
			others = append(others, c)
		}
	}
	return chosen, others
}

// mayFill is true for a new row, a first time in a row, and a key that is no list. A list may be a queue.
func (t trace) mayFill(c effect.Change) bool {
	if c.Store.HoldsKeys() {
		return delta.At(c.New, "items").IsNull()
	}
	return c.Old == nil && !c.Leaves() && c.Store != effect.Files || slices.Contains(t.stampsAt, rowOf(c))
}

// onlyLooksAt reports whether a request has sent a statement about the table or the keys of another's change, and has
// done no work there.
func (t trace) onlyLooksAt(c effect.Change) bool {
	isAbout := func(form string) bool {
		if c.Store.HoldsKeys() {
			return slices.Contains(t.keys[form], effect.KeyPattern(c.Row))
		}
		return namesTable(form, c.TableName())
	}
	isThere := func(own effect.Change) bool { return own.TableName() == c.TableName() }
	return slices.ContainsFunc(t.all, isAbout) && !slices.ContainsFunc(t.work, isThere)
}

// behaviourWith is the behaviour of a request with only some of its changes. It lacks the statements that write
// nothing but upkeep, and the commands that name no other key. A read of a row stays, since it may be a guard.
func (k *Kept) behaviourWith(work, upkeep []effect.Change) behaviour {
	var spareKeys []string
	for _, c := range upkeep {
		if c.Store.HoldsKeys() {
			spareKeys = append(spareKeys, effect.KeyPattern(c.Row))
		}
	}
	isUpkeep := func(form string) bool {
		if keys := k.trace.keys[form]; len(keys) > 0 {
			return len(without(keys, setOf(spareKeys))) == 0
		}
		isNamed := func(c effect.Change) bool { return !c.Store.HoldsKeys() && namesTable(form, c.TableName()) }
		return writesRows.MatchString(form) && slices.ContainsFunc(upkeep, isNamed) && !slices.ContainsFunc(work, isNamed)
	}
	part := *k
	part.Changes = work
	return behaviourOf(&part, k.did.intent, statements{
		all:    slices.DeleteFunc(slices.Clone(k.trace.all), isUpkeep),
		writes: slices.DeleteFunc(slices.Clone(k.trace.writes), isUpkeep),
	})
}

// writesRows matches the form of a statement that may write, also if it has found nothing to do.
var writesRows = regexp.MustCompile(`^(insert|update|delete|replace) `)
