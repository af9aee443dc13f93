package effect

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// report classifies a mismatch, and adds it to the result.
func (c *comparer) report(a aspect, found mismatch) {
	d := c.newDifference(a, Tested, c.got.of(a))
	off := new(big.Rat).Sub(found.got, found.want)
	d.More, d.Faultless = found.isMore(), c.got.Faultless
	d.Own, d.Stays = d.ByOne && !d.Existing && c.isInRecordOfKey(a), d.More && c.surplusStays(a)
	d.Stranded = d.Store == Calls && !d.More && c.got.Misled != 0
	d.Carries = d.Carries || a.quantity == added && !d.Usual && c.addsAmount(c.got, a.Table)
	switch {
	case c.isNoteOfFailure(a):
		c.result.excuse(a.Place, byFailureNote)
		return
	case !d.More && c.cannotBeLost(a.Place):
		c.result.excuse(a.Place, byClock)
		return
	case d.More && c.hasOnlyDrafts(a.Table):
		addLine(&c.result.NotChecked, "what becomes of a spare draft ("+a.Table+"). It moves no money unless it is confirmed")
		return
	case a.quantity == holds && d.More, c.isBranchOfExecution(a):
		return
	}
	d.Queue, d.State = c.isQueue(a, d), d.State || !d.Usual && !d.Sum && c.changesWithState(c.got, a.Place)
	unfinished := a.quantity == added && d.More && c.hasUnfinishedRows(a)
	if unfinished && slices.Contains(c.facts.Declared.Counted, a.Table) { // the query says which rows are executions
		c.result.excuse(a.Place, byEvidence)
		return
	}
	g, wrong := c.groundOf(a), !unfinished && c.isWrong(a, d, found)
	if g == shownWork && wrong && c.mayBeLogEntry(a, d) {
		g = assumedLog
	}
	if c.got.Misled != 0 && !d.More && c.mayHoldTokens(a.Table) {
		wrong = false
	}
	mustArrive := !d.More && d.Usual && a.Destination() != "" && a.In(c.facts.Declared.MayRepeat) // "but never lost"
	if a.In(c.facts.Declared.Once) || wrong && g.proves() || mustArrive && !found.suspected {
		d.Class = Effect
		d.Main = d.Main || a.quantity == added && d.Usual && d.Store.holdsRows() && len(c.toldTables()) == 0
	}
	done := c.got.Done
	if fresh := talliesOf(c.fresh, a); c.alike && done > 1 && fresh.constant() && !found.writes {
		others := times(&fresh[0].net, done-1)                                         // of the requests that made the servers ready again
		if own := new(big.Rat).Sub(found.got, others); own.Sign()*others.Sign() >= 0 { // otherwise they lack it too
			found.want, found.got, done = new(big.Rat).Sub(found.want, others), own, 1
		}
	}
	d.Expected, d.Seen, d.Sentence = show(found.want), show(found.got), c.describe(a, found, off, done)
	if instead := c.valueInstead(a); instead != "" && !d.More {
		d.Expected, d.Seen = quote(a.value), quote(instead)
		d.Headline = fmt.Sprintf("%s is %s instead of %s", a.Place, d.Seen, d.Expected)
		d.Sentence = d.Headline + "."
	}
	if c.alike && c.got.Failed > 0 && d.More && d.Usual {
		d.Occasion = "The " + c.words().Request + " failed, but a part of its work has stayed. "
	}
	if c.got.Misled != 0 && !d.More {
		d.Occasion = fmt.Sprintf("Each retry got %d, as it does after a whole execution. So the client cannot know that work is missing. ",
			c.got.Misled)
	}
	if c.got.Overtaken && !d.More {
		d.Occasion = "A job ran before its " + c.words().Request + " had committed, and left out its work. "
	}
	if d.Class != Effect && d.Usual && !d.More && c.lacksJob() { // a finding has its own cause
		d.Occasion = "The " + c.words().Request + " was saved, and its job was never queued. "
	}
	d.Sentence = d.Occasion + d.Sentence
	if d.Class != Effect && wrong {
		d.doubt(g)
	}
	if d.Class != Effect && d.Store == Calls && !d.More {
		d.Example = c.changesAt(c.fresh[0], a.Place)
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
	if a.quantity != inserted || c.facts.Declared.MayHaveJobs() {
		return a.quantity == added && c.drained[a.Table]
	}
	kept := a.as(added)
	return c.outside(kept, talliesOf(c.fresh, kept).bounds(c.got.Done, c.optional(kept))).isMore()
}

// valueInstead is the value that a place has in place of its usual one; "" for none.
func (c *comparer) valueInstead(usual aspect) string {
	if usual.quantity != became || !c.alike || c.valueAt(c.got, usual.Place) == usual.value {
		return ""
	}
	return c.valueAt(c.got, usual.Place)
}

// isNoteOfFailure reports whether an aspect is in new rows that no execution leaves, while operations have failed.
func (c *comparer) isNoteOfFailure(a aspect) bool {
	if c.got.Failed == 0 || c.got.Mixed || a.In(c.facts.Declared.Once) {
		return false
	}
	return !c.got.of(a).existing && !c.controlsOf(a).some((*tally).nonzero)
}

// isWrong reports whether a mismatch is doubled or lost work, provided that its place holds work.
func (c *comparer) isWrong(a aspect, d Difference, found mismatch) bool {
	switch {
	case found.suspected:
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
	case d.ByOne && d.More && c.copied[a.Place]: // it may hand out numbers, which may have gaps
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
	return talliesOf(c.fresh, a).all((*tally).updated) && c.got.of(rowsOf(a.Table, removed)).nonzero() &&
		slices.ContainsFunc(c.repetitions, deletes)
}

func (c *comparer) updatedOnlyHere(a aspect) bool {
	return c.got.of(a).updated() && !c.controlsOf(a).some((*tally).updated)
}

// isQueue reports whether an aspect may belong to the way of a job from a request to a worker.
func (c *comparer) isQueue(a aspect, d Difference) bool {
	switch declared := c.facts.Declared; {
	case c.drained[a.Table]:
		return !a.quantity.isSum() || !d.Existing
	case !declared.Deferred || slices.Contains(declared.Counted, a.Table):
		return false
	case d.Store.HoldsKeys():
		return !d.Existing || !d.Sum || d.ByOne
	case !d.More && d.Usual && c.holdsAllWork(a.Table):
		return false
	case d.More && a.quantity == added && c.standsBesideQueue(a.Table):
		return false
	}
	return c.isHandedOver(a.Table) && (d.More || a.quantity != added)
}

// holdsAllWork reports whether executions change nothing but one table. That table is no queue then, since a queue leads
// to work elsewhere: if a job only sets parcels.shipped, that value is its work.
func (m *Model) holdsAllWork(table string) bool {
	return !slices.ContainsFunc(m.UsualWork(), func(p Place) bool { return p.Table != table })
}

// standsBesideQueue reports whether the client is told of the new row of a table, and the request itself queues its job
// elsewhere. An order is no queue if a message leads the worker to it.
func (m *Model) standsBesideQueue(table string) bool {
	at := slices.IndexFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Handover })
	queues := func(c Change) bool { return c.Store == Messages || m.IsJobRecord(c) }
	return at >= 0 && m.toldTables()[table] && slices.ContainsFunc(m.facts.Controls[at].Changes, queues)
}

// isHandedOver reports whether a request may add a row to a table, and a job then work on that row.
func (m *Model) isHandedOver(table string) bool {
	return m.facts.Declared.Deferred && slices.ContainsFunc(m.fresh[0].newRows(table), func(r *row) bool {
		return len(r.cells) > 0 || !m.showsWrites[table] && m.mayBeHandedOver(table) || r.store == Messages
	})
}

// mayBeHandedOver reports whether a request itself may write to a table, as far as the controls show.
func (m *Model) mayBeHandedOver(table string) bool {
	at := slices.IndexFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Handover })
	return at < 0 || slices.ContainsFunc(m.facts.Controls[at].Changes, func(c Change) bool { return m.table(c) == table })
}

// hasUnfinishedRows reports whether the extra rows of a table lack a value that the rows of each execution have.
func (c *comparer) hasUnfinishedRows(rows aspect) bool {
	return slices.ContainsFunc(c.usual, func(a aspect) bool {
		return c.isInEachNewRow(a, rows.Table) && talliesOf(c.fresh, a).bounds(c.got.Done, c.optional(a)).miss(c.got.of(a)) == nil
	})
}

// isInEachNewRow reports whether an aspect is a value that all rows have which the fresh controls add to a table.
func (m *Model) isInEachNewRow(a aspect, table string) bool {
	if a.Table != table || a.quantity != holds && a.quantity != filled {
		return false
	}
	fresh := talliesOf(m.fresh, a)
	return fresh.constant() && fresh[0].equal(m.fresh[0].of(rowsOf(table, added))) && fresh[0].nonzero()
}

// describe says a mismatch of some executed operations for people.
func (c *comparer) describe(a aspect, found mismatch, off *big.Rat, done int) string {
	by, than := show(new(big.Rat).Abs(off)), "more"
	if off.Sign() < 0 {
		than = "fewer"
	}
	count := func(noun string) string {
		if by != "1" {
			noun += "s"
		}
		return fmt.Sprintf("%s %s %s", by, than, noun)
	}
	usual := "than if each " + c.words().Request + " is executed once."
	switch {
	case found.pending != "":
		return fmt.Sprintf("%s has stayed %s, although each execution changes that.", a.Place, quote(found.pending))
	case found.writes:
		return fmt.Sprintf("%s was changed %s %s", a.Place, count("time"), usual)
	case c.stores[a.Table] == Calls:
		one, many := CallNames(a.Table, c.MailTitle(a.Table))
		return describeSent(one, many, off)
	case a.Destination() != "":
		return describeSent("message to "+a.Destination(), "messages to "+a.Destination(), off)
	case c.stores[a.Table] == Messages:
		return describeSent("message "+a.Table, "messages "+a.Table, off)
	case a.quantity == added, a.quantity == inserted:
		return fmt.Sprintf("%s got %s %s", a.Table, count("row"), usual)
	case a.quantity == removed:
		return fmt.Sprintf("%s lost %s %s", a.Table, count("row"), usual)
	case a.quantity == holds, a.quantity == became:
		return fmt.Sprintf("%s is %s in %s %s", a.Place, quote(a.value), count("row"), usual)
	case !a.quantity.isSum():
		return fmt.Sprintf("%s was set in %s %s", a.Place, count("row"), usual)
	case c.alike && c.isTimestamp(a.Place) && found.got.Sign() < 0 && found.want.Sign() == 0:
		return fmt.Sprintf("A stale row of %s was written back: its %s went back to an earlier time.", a.Table, a.Column)
	case c.alike && c.stores[a.Table].HoldsKeys() && a.Column == "items" && off.Sign() < 0 && found.want.Sign() > 0:
		return fmt.Sprintf("%s got %s %s If that list is a queue, a job was never queued.", a.Table, count("item"), usual)
	case !c.alike:
		drift := evidence.Drift{Table: a.Table, Column: a.Column, Requests: done, Moved: a.quantity == moved}
		if drift.By, drift.Want = float(found.got), float(found.want); a.quantity == shift {
			drift.Days = 1
		}
		return drift.String()
	case a.quantity == moved:
		return fmt.Sprintf("%s is not in the rows where it belongs: what moved between them is off by %s.", a.Place, show(off))
	case a.quantity == shift:
		return fmt.Sprintf("%s is off by %.4g days.", a.Place, float(off))
	case done == 0:
		return fmt.Sprintf("%s changed by %s, although no %s was executed.", a.Place, show(found.got), c.words().Request)
	case done == 1 && strings.HasSuffix(a.Column, evidence.Length) && found.want.Sign() > 0 && found.got.Sign() >= 0:
		return describeEntries(a.Place, found)
	case done == 1:
		return fmt.Sprintf("%s changed by %s, but one execution changes it by %s.", a.Place, show(found.got), show(found.want))
	}
	return fmt.Sprintf("After the retry, the sum of %s is off by %s.", a.Place, show(off))
}

// describeEntries says how an array has grown, such as "products.reviews got 2 new entries instead of 1."
func describeEntries(length Place, found mismatch) string {
	entries := show(found.got) + " new entries"
	if show(found.got) == "1" {
		entries = "1 new entry"
	}
	return fmt.Sprintf("%s got %s instead of %s.", strings.TrimSuffix(length.String(), evidence.Length), entries, show(found.want))
}

// describeSent says how many calls or messages are missing, or too many.
func describeSent(one, many string, off *big.Rat) string {
	n, what, is := show(new(big.Rat).Abs(off)), one, "is"
	if n != "1" {
		what, is = many, "are"
	}
	if off.Sign() < 0 {
		return fmt.Sprintf("%s %s %s missing.", n, what, is)
	}
	return fmt.Sprintf("The service sent %s extra %s.", n, what)
}
