package effect

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// This file counts the executions of a run whose rows show no keys. If 250 requests have succeeded, 12 were told that
// they had failed, and there are 251 whole orders, then one of those clients will order again under a new key.

// Told says what the clients of a run were told, beyond the operations that are done.
type Told struct {
	Denied  int `json:"denied,omitempty"`  // requests that were told for good that they had failed
	Unclear int `json:"unclear,omitempty"` // requests that were told neither that, nor a success
	Spare   int `json:"spare,omitempty"`   // executions that the answers permit, beside those that are done
	Sure    int `json:"sure,omitempty"`    // the part of Spare that has succeeded, such as requests without a key
}

// Masked says which faults the totals of a run cannot rule out, because they do not tell whose execution a row is.
type Masked struct {
	Doubled, Lost, Denied bool
}

// countExecutions decides whether a denied request was executed, and notes what the totals leave open.
func (c *comparer) countExecutions() {
	told := c.got.Told
	if told.Denied+told.Unclear == 0 {
		return
	}
	whole := c.countableWork()
	if len(whole) == 0 || c.got.Mixed && len(c.controls.serial) == 0 {
		c.result.Masked = Masked{Doubled: told.Unclear > 0, Lost: told.Unclear > 0, Denied: told.Denied > 0}
		return
	}
	main := slices.DeleteFunc(slices.Clone(whole), func(a aspect) bool { return len(c.work.main()) > 0 && !c.work.isMain(a.Place) })
	if len(main) == 0 {
		main = whole
	}
	seen := c.surplus(main)
	c.result.Masked = Masked{
		Doubled: told.Unclear > 0 && seen > told.Sure,
		Lost:    told.Unclear > 0 && seen < told.Spare,
		Denied:  told.Denied > 0 && (seen != told.Sure || c.got.Mixed),
	}
	// A failed request may leave its order unpaid, but it must not keep the money.
	proved := c.surplus(whole)
	if slices.ContainsFunc(main, func(a aspect) bool { return a.quantity.isSum() && c.work.isMain(a.Place) }) {
		proved = seen
	}
	switch {
	case told.Denied == 0, proved <= told.Spare, c.got.Mixed && told.Spare > 0:
	case len(c.result.Effects()) > 0, c.facts.NoSerial != "":
	case len(c.controls.serial) < serialControls:
		c.needSerial(main[0].Place)
	default:
		c.addDeniedWork(main, proved)
	}
}

// countableWork lists the rows and amounts by which executions can be counted. The rows of keys are not among them: the
// fault may be that an order has lost its key.
func (c *comparer) countableWork() []aspect {
	return slices.DeleteFunc(c.work.effects(), func(a aspect) bool {
		holdsKey := slices.ContainsFunc(c.controls.fresh[0].newRows(a.Table), func(r *row) bool {
			return r.document().contains(c.controls.fresh[0].Key) || strings.Contains(r.id, c.controls.fresh[0].Key)
		})
		switch {
		case !c.tables.stores[a.Table].holdsRows(), c.queues.drained[a.Table], !c.grounds.groundOf(a).proves():
			return true
		case !talliesOf(c.controls.fresh, a).constant() && !c.countsWrites(a):
			return true
		case a.quantity == added:
			return !c.work.isMain(a.Place) && (holdsKey && len(c.work.main()) > 0 || c.dependencies.holdsOnlyKeys(a.Table))
		}
		return a.quantity == changed && c.isOverwritten(a)
	})
}

// surplus is the number of executions beyond those that are done, as far as each of some aspects shows them.
func (c *comparer) surplus(work []aspect) int {
	least := math.MaxInt
	for _, a := range work {
		done := float64(c.got.Done)
		if len(c.controls.serial) > 0 {
			done = math.Inf(-1)
		}
		for _, w := range c.controls.serial {
			done = max(done, c.executionsIn(w, a))
		}
		least = min(least, int(math.Round(c.executionsIn(c.got, a)-done)))
	}
	return least
}

// executionsIn says how many executions an aspect of a window amounts to.
func (c *comparer) executionsIn(w *measured, a aspect) float64 {
	single := c.controls.fresh[0].of(a)
	switch {
	case a.quantity == added && len(c.controls.serial) > 0:
		return float64(len(c.finishedRows(w, a.Table))) / float(&single.net)
	case c.countsWrites(a):
		return float64(w.of(a).writes()) / float64(single.writes())
	}
	return float(&w.of(a).net) / float(&single.net)
}

// countsWrites reports whether each execution updates a sum equally often. Its writes then count executions of any size.
func (c *comparer) countsWrites(a aspect) bool {
	return a.quantity.isSum() && c.tables.showsWrites[a.Table] && talliesOf(c.controls.fresh, a).sameWrites()
}

// finishedRows lists the new rows of a table that agree with the executions of the controls wherever those agree with
// each other. An order whose state says "failed", or that has an error code, is not among them.
func (c *comparer) finishedRows(w *measured, table string) []*row {
	var usual values
	varies := map[path]bool{}
	for _, control := range slices.Concat(c.controls.fresh, c.controls.serial) {
		for _, r := range control.newRows(table) {
			if usual == nil {
				usual = r.document().values()
			}
			for _, at := range differingPaths(usual, r.document().values()) {
				varies[at] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(w.newRows(table)), func(r *row) bool {
		return slices.ContainsFunc(differingPaths(usual, r.document().values()), func(at path) bool { return !varies[at] })
	})
}

func differingPaths(a, b values) []path {
	both := values{}
	maps.Copy(both, a)
	maps.Copy(both, b)
	return slices.DeleteFunc(both.Paths(), func(at path) bool { return at.Element || a.Text(at) == b.Text(at) })
}

// addDeniedWork reports the executions that no answer permits. It names new rows of the work before amounts.
func (c *comparer) addDeniedWork(main []aspect, surplus int) {
	a := main[max(0, slices.IndexFunc(main, func(a aspect) bool { return a.quantity == added && !c.rules.isAudit(a.Table) }))]
	told, words := c.got.Told, c.declared.Words()
	d := c.describer.newDifference(a, Refusal, c.got.of(a))
	d.Class, d.More, d.Main = Effect, true, true
	d.Expected = fmt.Sprintf("at most %d executions in %s", c.got.Done+told.Spare, a.Place)
	d.Seen = fmt.Sprintf("%d executions", c.got.Done+surplus)
	d.Headline = fmt.Sprintf("A client was told that its %s had failed, but its work is in %s", words.Request, a.Place)
	if n := surplus - told.Spare; n > 1 {
		d.Headline = fmt.Sprintf("%d clients were told that their %s had failed, but their work is in %s", n, words.Requests, a.Place)
	}
	d.Sentence = fmt.Sprintf("%s shows %s, but the answers account for at most %d. The other clients were told that they had failed. "+
		"They will try again under a new key, and get the work twice.", a.Place, d.Seen, c.got.Done+told.Spare)
	if a.quantity == added && told.Spare == 0 {
		d.Example = c.untoldRows(a.Table)
	}
	c.result.add(d)
}

// untoldRows shows the finished rows of a table whose id is in no answer, although each execution answers with it.
func (c *comparer) untoldRows(table string) (list []Example) {
	if !c.answers.toldTables()[table] || len(c.got.Successes) == 0 {
		return nil
	}
	told := map[string]bool{}
	for _, text := range c.got.Successes {
		answer := document{text: text}
		for _, r := range c.controls.fresh[0].newRows(table) {
			for _, at := range c.controls.fresh[0].answer.pathsOf(r.id) {
				told[answer.values()[at]] = true
			}
		}
	}
	for _, r := range c.finishedRows(c.got, table) {
		if !told[r.id] && len(list) < mostExamples {
			list = append(list, c.names.exampleOf(Change{Store: r.store, Table: r.table, Row: r.id, New: r.last}))
		}
	}
	return list
}
