package effect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file is about attempts that replace what may be the hash of a secret. That is a question. Where a correct habit
// leaves the same facts, or the store hides them, the result says what it assumes.

// guessedHash ends the question about a place that may hold a secret. Nothing can show that a hash has a salt.
const guessedHash = " It may hold the hash of a code in the answer, which then no longer works."

func (c *Comparison) assumeNoHash(p Place) {
	addLine(&c.Assumed, fmt.Sprintf(
		"%s, which another attempt replaces, is not the hash of a code in the answer. If it is, write once: [%s]", p, p.Declaration()))
}

func (c *Comparison) assumeHashStays(p Place) {
	addLine(&c.Assumed, fmt.Sprintf(
		"if %s is the hash of a code in the answer, no other attempt makes that code invalid. Its store does not show each write in order", p))
}

var randomUUID = regexp.MustCompile(`(?i)^[0-9a-f]{8}-[0-9a-f]{4}-[47][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)

// addHashesOfReplays looks at the texts that repetitions replace, and that a rule has set aside.
func (cc *controlCheck) addHashesOfReplays(c *Comparison) {
	for _, a := range aspectsOf(cc.controls.repetitions...) {
		if a.quantity != changed || !cc.rules.isBesideAnswer(a) && cc.rules.ruleFor(a) != byOverwrite && cc.rules.ruleFor(a) != byExpiry {
			continue
		}
		at := slices.IndexFunc(cc.controls.repetitions, func(w *measured) bool {
			now := w.valueAt(a.Place)
			return w.of(a).nonzero() && now != "" && !w.answer.tells(now)
		})
		switch {
		case at < 0 || !cc.secrets.mayBeHash(a.Place):
		case cc.rules.isBesideAnswer(a) && cc.rules.suspectsHash(a):
			d := cc.describer.newDifference(a, Repetition, talliesOf(cc.controls.repetitions, a)...)
			d.More, d.Steady, d.Example = true, true, cc.controls.repetitions[at].changesAt(a.Place)
			d.Sentence = fmt.Sprintf("A repeated %s replaced %s.", cc.declared.Words().Request, a.Place) + guessedHash
			c.add(d)
		default:
			c.assumeNoHash(a.Place)
		}
	}
}

// addReplacedHashes looks at the texts that a race or a retry has left in a row.
func (c *comparer) addReplacedHashes(r *row, answers []*document) {
	if r.gone || !r.store.holdsRows() || len(answers) == 0 {
		return
	}
	last := r.document().values()
	for _, at := range last.Paths() {
		a := aspect{Place: c.names.place(r.store, r.table, at), quantity: changed}
		if r.existed && r.cells[at] == nil || c.rules.exempt(a) && c.rules.ruleFor(a) != byExpiry && !c.rules.isBesideAnswer(a) {
			continue
		}
		hidden := !c.tables.showsWrites[r.table] && !r.store.HoldsKeys() // see Change.Writes
		tells := func(answer *document) bool { return answer.tells(last[at]) }
		given := r.valuesGiven(at)
		switch {
		case !hidden && given < 2:
		case !c.secrets.mayBeHash(a.Place), slices.ContainsFunc(answers, tells):
		case slices.Contains(c.baseline.repeated, a.String()), c.baseline.comparison.differenceAt(a.Place) != nil:
		case given > 1 && given > c.usualValues(r, a.Place):
			c.judgeReplacedHash(a, r, last[at], answers[0])
		case hidden && c.rules.suspectsHash(a) && !c.secrets.holdsUUID(a.Place) && !strings.Contains(r.id, last[at]):
			c.result.assumeHashStays(a.Place)
		}
	}
}

// valuesGiven counts the different values that a window is seen to write at a path.
func (r *row) valuesGiven(at path) int {
	seen := map[string]bool{}
	for _, version := range r.history() {
		seen[version.values().Text(at)] = true
	}
	delete(seen, null)
	if r.existed && r.cells[at] != nil {
		delete(seen, r.cells[at].first)
	}
	return len(seen)
}

func (r *row) history() []*document {
	for _, version := range r.versions[len(r.read):] {
		r.read = append(r.read, &document{text: string(version)})
	}
	return r.read
}

// usualValues is how many values the executions of the window may give to a place in one row.
func (c *comparer) usualValues(r *row, p Place) int {
	usual, shared := 1, r.existed
	for _, w := range c.controls.fresh {
		for _, own := range w.rows {
			if own.table != p.Table {
				continue
			}
			for at := range own.document().values() {
				if c.names.place(own.store, own.table, at) == p {
					usual, shared = max(usual, own.valuesGiven(at)), shared || own.existed
				}
			}
		}
	}
	if shared {
		return usual * max(1, c.got.Done)
	}
	return usual
}

// judgeReplacedHash takes the last value of a place that got too many. Until the answer is stored, a retry after a fault
// may make a new secret, and any attempt may take over the claim in the row of the key.
func (c *comparer) judgeReplacedHash(a aspect, r *row, value string, answer *document) {
	late, known := c.followsStoredAnswer(a, r, value, answer)
	declared := slices.Contains(c.declared.Once, a.Place.String())
	switch {
	case !c.got.Faultless && !known:
		c.result.assumeHashStays(a.Place)
	case !c.got.Faultless && !late:
	case !declared && !c.rules.suspectsHash(a), !late && c.rules.isBesideAnswer(a) && !c.secrets.holdsDigest(a.Place):
		c.result.assumeNoHash(a.Place)
	default:
		d := c.describer.newDifference(a, Tested)
		d.More, d.Example = true, c.got.changesAt(a.Place)
		d.Existing = true // for that attempt; a value that it only adds would pass for bookkeeping
		d.Sentence = fmt.Sprintf("Another attempt has replaced %s.", a.Place) + guessedHash
		if declared {
			d.Class, d.Expected, d.Seen = Effect, "no change by another attempt", "a new value"
		}
		c.result.add(d)
	}
}

// followsStoredAnswer reports whether a row got a value after an answer was stored, and whether that order is known.
func (c *comparer) followsStoredAnswer(a aspect, r *row, value string, answer *document) (late, known bool) {
	hasValue := func(d *document) bool { return d.hasMember(value) }
	stores := answer.finder()
	hasAnswer := func(d *document) bool {
		return stores(d.text) ||
			slices.ContainsFunc(c.secrets.inAnswers(), func(at path) bool { return d.hasMember(answer.parts().values().Text(at)) })
	}
	if c.rules.isBesideAnswer(a) {
		stored := slices.IndexFunc(r.history(), hasAnswer)
		return stored >= 0 && stored < slices.IndexFunc(r.history(), hasValue), true
	}
	changes := c.got.kept
	first := func(has func(*document) bool) int {
		return slices.IndexFunc(changes, func(change Change) bool {
			return change.Store == r.store && has(&document{text: string(change.New)})
		})
	}
	stored, replaced := first(hasAnswer), first(hasValue)
	late = stored >= 0 && stored < replaced && transactionOf(changes, stored) != transactionOf(changes, replaced)
	if r.store.HoldsKeys() && (!late || c.rules.exempt(a) || changes[replaced].Writes != nil) { // one read lists keys by name
		return false, false
	}
	return late, true
}
