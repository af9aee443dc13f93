package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// lookAt compares one aspect. A store may have lost what expires, the rules about replays judge a lost answer, and a GET
// promises nothing, so only an excess counts there.
func (c *comparer) lookAt(a aspect, find func(aspect) *mismatch) *mismatch {
	inKeys := c.tables.stores[a.Table].HoldsKeys()
	if !c.tables.expires[a.Table] && !(c.answers.keepsAnswers(a.Table) && (inKeys || a.quantity != added)) &&
		c.tables.stores[a.Table] != Files && !c.isUndeclaredGET(a) {
		return find(a)
	}
	fresh := talliesOf(c.controls.fresh, a)
	if a.quantity == amount && c.answers.keepsAnswers(a.Table) {
		return c.multipleOf(a, fresh)
	}
	if within := c.outside(a, fresh.bounds(c.got.Done, c.optional(a))); !c.got.Mixed && !within.isMore() && (fresh.constant() || !a.quantity.isSum()) {
		return nil
	}
	if found := find(a); found.isMore() {
		return found
	}
	return nil
}

func (c *comparer) isUndeclaredGET(a aspect) bool {
	return c.tables.stores[a.Table] == Calls && isGET(a.Table) && c.grounds.groundOf(a) != declaredWork
}

// multipleOf finds an amount beside a stored answer that was added more often than there are operations. A status is a
// number too, so only successes are compared.
func (c *comparer) multipleOf(a aspect, fresh tallies) *mismatch {
	if !fresh.constant() || !fresh[0].nonzero() || c.got.Mixed || c.got.Open+c.got.Failed > 0 {
		return nil
	}
	found := c.outside(a, fresh.bounds(c.got.Done, 0))
	if found.isMore() && new(big.Rat).Quo(found.got, &fresh[0].net).IsInt() {
		return found
	}
	return nil
}

// isMore reports whether more was done than expected.
func (f *mismatch) isMore() bool {
	return f != nil && new(big.Rat).Sub(f.got, f.want).Sign()*f.want.Sign() >= 0
}

// addVoidAnswers finds a value that a client was told, and that another attempt has replaced in the same row.
func (c *comparer) addVoidAnswers() {
	var answers []*document
	for _, text := range c.got.Successes {
		answers = append(answers, &document{text: text})
	}
	for _, r := range c.got.rows {
		c.addReplacedHashes(r, answers)
		for at, cell := range r.cells {
			a := aspect{Place: c.names.place(r.store, r.table, at), quantity: changed}
			if c.rules.exempt(a) || slices.Contains(c.baseline.repeated, a.String()) {
				continue
			}
			stale := func(answer *document) bool { return answer.tells(cell.first) && !answer.tells(cell.last) }
			if !r.isNew() || cell.first == null || !slices.ContainsFunc(answers, stale) || !c.answers.isTold(a.Place) {
				continue
			}
			if !talliesOf(c.controls.fresh, a.as(filled)).some((*tally).updated) &&
				!talliesOf(c.controls.fresh, a.as(amount)).some((*tally).updated) {
				d := c.describer.newDifference(a, Tested)
				d.Class, d.More, d.Expected, d.Seen, d.Example = Effect, true, cell.first, cell.last, c.got.changesAt(a.Place)
				d.Sentence = fmt.Sprintf("A client was told the value of %s, and another attempt has replaced it.", a.Place)
				c.result.add(d)
			}
		}
	}
}
