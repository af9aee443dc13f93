package effect

import (
	"fmt"
	"math"
	"math/big"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// report classifies a mismatch, and adds it to the result.
func (c *comparer) report(a aspect, found mismatch) {
	d := c.describer.newDifference(a, Tested, c.got.of(a))
	d.More, d.Faultless = found.isMore(), c.got.Faultless
	d.Own, d.Stays = d.ByOne && !d.Existing && c.baseline.isInRecordOfKey(a), d.More && c.surplusStays(a)
	d.Stranded = d.Store == Calls && !d.More && c.got.Misled != 0
	d.Carries = d.Carries || a.quantity == added && !d.Usual && c.dependencies.addsAmount(c.got, a.Table)
	switch {
	case c.isNoteOfFailure(a):
		c.result.excuse(a.Place, byFailureNote)
		return
	case !d.More && c.baseline.cannotBeLost(a.Place):
		c.result.excuse(a.Place, byClock)
		return
	case !d.More && c.declared.meaningOf(a.Place) == OfAttempt:
		c.result.excuse(a.Place, byAttempt)
		return
	case d.More && c.hasOnlyDrafts(a.Table):
		addLine(&c.result.NotChecked, "what becomes of a spare draft ("+a.Table+"). It moves no money unless it is confirmed")
		return
	case a.quantity == holds && d.More, c.isBranchOfExecution(a):
		return
	}
	d.Queue, d.State = c.isQueue(a, d), d.State || !d.Usual && !d.Sum && c.work.changesWithState(c.got, a.Place)
	unfinished := a.quantity == added && d.More && c.hasUnfinishedRows(a) && !c.rules.isAudit(a.Table)
	if unfinished && slices.Contains(c.declared.Counted, a.Table) { // the query says which rows are executions
		c.result.excuse(a.Place, byEvidence)
		return
	}
	g, wrong := c.grounds.groundOf(a), !unfinished && c.isWrong(a, d, found)
	if g == shownWork && wrong && c.mayBeLogEntry(a, d) {
		g = assumedLog
	}
	if c.got.Misled != 0 && !d.More && c.work.mayHoldTokens(a.Table) {
		wrong = false
	}
	mustArrive := !d.More && d.Usual && a.Destination() != "" && a.In(c.declared.MayRepeat) // "but never lost"
	if a.In(c.declared.Once) || wrong && g.proves() || mustArrive && !found.suspected {
		d.Class = Effect
		d.Main = d.Main || a.quantity == added && d.Usual && d.Store.holdsRows() && len(c.answers.toldTables()) == 0
	}
	done := c.got.Done
	if fresh := talliesOf(c.controls.fresh, a); c.alike && done > 1 && fresh.constant() && !found.writes {
		others := times(&fresh[0].net, done-1)                                         // of the requests that made the servers ready again
		if own := new(big.Rat).Sub(found.got, others); own.Sign()*others.Sign() >= 0 { // otherwise they lack it too
			found.want, found.got, done = new(big.Rat).Sub(found.want, others), own, 1
		}
	}
	d.Expected, d.Seen, d.Sentence = show(found.want), show(found.got), c.describer.describe(a, found, done, c.alike)
	if instead := c.valueInstead(a); instead != "" && !d.More {
		d.Expected, d.Seen = quote(a.value), quote(instead)
		d.Headline = fmt.Sprintf("%s is %s instead of %s", a.Place, d.Seen, d.Expected)
		d.Sentence = d.Headline + "."
	}
	if c.alike && c.got.Failed > 0 && d.More && d.Usual {
		d.Occasion = "The " + c.declared.Words().Request + " failed, but a part of its work has stayed. "
	}
	if c.got.Misled != 0 && !d.More {
		d.Occasion = fmt.Sprintf("Each retry got %d, as it does after a whole execution. So the client cannot know that work is missing. ",
			c.got.Misled)
	}
	if c.got.Overtaken && !d.More {
		d.Occasion = "A job ran before its " + c.declared.Words().Request + " had committed, and left out its work. "
	}
	if d.Class != Effect && d.Usual && !d.More && c.lacksJob() { // a finding has its own cause
		d.Occasion = "The " + c.declared.Words().Request + " was saved, and its job was never queued. "
	}
	d.Sentence = d.Occasion + d.Sentence
	if d.Class != Effect && wrong {
		d.doubt(g)
	}
	if d.Class != Effect && d.Store == Calls && !d.More {
		d.Example = c.controls.fresh[0].changesAt(a.Place)
	} else if !slices.ContainsFunc(c.result.Differences, func(old Difference) bool { return old.Place == d.Place && old.Class >= d.Class }) {
		c.addWitness(&d, a)
	}
	switch {
	case d.Class != Effect:
	case c.result.MayRekey && d.Store == Calls && d.More:
		d.Class, d.Rekeyed = Unproven, true
	case slices.Contains(c.facts.Unconfirmed, a.Place):
		d.Class, d.Sentence = Unproven, a.String()+" was wrong once, but not when the same was tried again."
	case !c.alike && c.facts.NoSerial != "":
		d.Class, d.Sentence = Unproven, d.Sentence+" This could not be confirmed, because "+c.facts.NoSerial+"."
	}
	c.result.add(d)
}

// surplusStays reports whether a table whose rows come and go has kept too many, and no job will take them.
func (c *comparer) surplusStays(a aspect) bool {
	if a.quantity != inserted || c.declared.MayHaveJobs() {
		return a.quantity == added && c.queues.drained[a.Table]
	}
	kept := a.as(added)
	return c.outside(kept, talliesOf(c.controls.fresh, kept).bounds(c.got.Done, c.optional(kept))).isMore()
}

// valueInstead is the value that a place has in place of its usual one; "" for none.
func (c *comparer) valueInstead(usual aspect) string {
	if usual.quantity != became || !c.alike || c.got.valueAt(usual.Place) == usual.value {
		return ""
	}
	return c.got.valueAt(usual.Place)
}

// isNoteOfFailure reports whether an aspect is in new rows that no execution leaves, while operations have failed.
func (c *comparer) isNoteOfFailure(a aspect) bool {
	if c.got.Failed == 0 || c.got.Mixed || a.In(c.declared.Once) {
		return false
	}
	return !c.got.of(a).existing && !c.controlsOf(a).some((*tally).nonzero)
}

// isWrong reports whether a mismatch is doubled or lost work, provided that its place holds work.
func (c *comparer) isWrong(a aspect, d Difference, found mismatch) bool {
	switch {
	case found.suspected:
		return false
	case !d.More && c.declared.meaningOf(a.Place) == Quota: // a service may rather serve than count
		return false
	case c.got.Overtaken && d.Usual && !d.More && !a.quantity.isSum(): // nothing has failed, and the job has ended
		return true
	case (d.Store == Messages || d.Store == Calls) && !d.More: // no service can commit and send in one step
		return false
	case a.quantity == added && d.More && !d.Usual && !d.Queue && d.Store != Calls && c.twins(a.Table) != nil:
		return true // only some executions write such a row, and none writes it twice
	case !d.Usual && (!c.got.Mixed || found.want.Sign() == 0): // only some requests change it, or only contention does
		return false
	case d.Store == Calls:
		return true
	case d.Queue && (d.More || a.quantity != inserted): // a job may be queued or tried twice, and still be done once
		return false
	case d.ByOne && d.More && c.idColumns.copied[a.Place]: // it may hand out numbers, which may have gaps
		return false
	}
	switch a.quantity {
	case changed:
		return !found.writes
	case holds, filled:
		return !d.More && !c.updatedOnlyHere(a.as(filled))
	case amount:
		if c.leavesWithItsRow(a) {
			return false
		}
		if c.updatedOnlyHere(a) { // an attempt has added its amount again, or has only counted itself
			return d.More && !d.ByOne && math.Abs(float(found.want)) > float64(c.got.Done)
		}
	}
	return true
}

// leavesWithItsRow reports whether a repetition deletes the row in which an execution has updated a number, as it may
// with a token that is used up. The sum then says nothing about the execution. The deletion is judged by itself.
func (c *comparer) leavesWithItsRow(a aspect) bool {
	deletes := func(w *measured) bool {
		return w.of(rowsOf(a.Table, removed)).nonzero() && w.of(a).nonzero() && !w.of(a).updated()
	}
	return talliesOf(c.controls.fresh, a).all((*tally).updated) && c.got.of(rowsOf(a.Table, removed)).nonzero() &&
		slices.ContainsFunc(c.controls.repetitions, deletes)
}

func (c *comparer) updatedOnlyHere(a aspect) bool {
	return c.got.of(a).updated() && !c.controlsOf(a).some((*tally).updated)
}

// isQueue reports whether an aspect may belong to the way of a job from a request to a worker.
func (c *comparer) isQueue(a aspect, d Difference) bool {
	switch declared := c.declared; {
	case c.queues.drained[a.Table]:
		return !a.quantity.isSum() || !d.Existing
	case !declared.Deferred || slices.Contains(declared.Counted, a.Table):
		return false
	case d.Store.HoldsKeys():
		return !d.Existing || !d.Sum || d.ByOne
	case !d.More && d.Usual && c.baseline.holdsAllWork(a.Table):
		return false
	case d.More && a.quantity == added && c.queues.standsBesideQueue(a.Table):
		return false
	}
	return c.queues.isHandedOver(a.Table) && (d.More || a.quantity != added)
}

// hasUnfinishedRows reports whether the extra rows of a table lack a value that the rows of each execution have.
func (c *comparer) hasUnfinishedRows(rows aspect) bool {
	return slices.ContainsFunc(c.controls.usual, func(a aspect) bool {
		return c.controls.isInEachNewRow(a, rows.Table) &&
			talliesOf(c.controls.fresh, a).bounds(c.got.Done, c.optional(a)).miss(c.got.of(a)) == nil
	})
}

// hasOnlyDrafts reports whether no call of a kind has moved money by itself.
func (c *comparer) hasOnlyDrafts(table string) bool {
	confirms := func(call *row) bool { return delta.At(call.last, "body.confirm").IsTrue() }
	return slices.Contains(c.declared.Drafts, table) && !slices.ContainsFunc(c.got.newRows(table), confirms)
}

// lacksJob reports whether the window has saved something, and has fewer new jobs than executions, although each
// control has left a job. It is false for a library that removes a finished job before the test can see it.
func (c *comparer) lacksJob() bool {
	hasNone := func(w *measured) bool { return c.jobs.countNew(w.Changes) == 0 }
	if !c.alike || len(c.got.kept) == 0 || slices.ContainsFunc(c.controls.fresh, hasNone) {
		return false
	}
	return c.jobs.countNew(c.got.Changes) < c.got.Done
}
