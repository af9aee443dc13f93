package cause

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// This file explains two different operations: one has acted on a read that the other has made out of date.

var (
	lockingRows = regexp.MustCompile(`(?i)\bfor\s+((no\s+key\s+)?update|share)\b|\block in share mode\b`)
	aggregating = regexp.MustCompile(`(?i)\b(count|sum|max|min|exists)\s*\(`)
)

// locksRows reports whether a read keeps others from changing its rows. Outside a transaction, its lock ends at once.
func (a *access) locksRows() bool {
	return a.verb == "" && a.InTransaction && !a.none && lockingRows.MatchString(a.SQL)
}

// outdated is a read without a lock, a change of its table that it has missed, and the write of the reader after it.
type outdated struct{ read, missed, write *access }

// isLate reports whether the change was committed before the reader wrote, so that its write has not checked again.
func (o outdated) isLate() bool { return o.missed.durable <= o.write.ended }

// isOfOneRow reports whether a lock on the rows that were read would have held the change back.
func (o outdated) isOfOneRow() bool {
	return o.missed.verb != "INSERT" && !o.read.none && o.read.rows <= 1 && !aggregating.MatchString(o.read.SQL)
}

// outdatedReads lists the likeliest first. Sessions and keys are read early, and their tables end as usual.
func (p played) outdatedReads() (found []outdated) {
	for _, r := range p.where(func(r *access) bool { return r.isSQL() && r.verb == "" && !r.locksRows() }) {
		missed := p.first(func(w *access) bool { return w.Actor != r.Actor && w.object == r.object && w.durable > r.ended })
		follows := func(w *access) bool { return w.Actor == r.Actor && w.number > r.number && w.durable > 0 }
		write := cmp.Or(p.first(func(w *access) bool { return follows(w) && w.object == r.object }), p.first(follows))
		if missed != nil && write != nil {
			found = append(found, outdated{r, missed, write})
		}
	}
	rank := func(o outdated) []int {
		locked := p.rowLockOf(o.read.Actor)
		return []int{
			unless(p.endsDifferently(o.read.object)), unless(locked == nil || locked.number > o.read.number),
			unless(!o.read.none), unless(o.isLate()), -o.read.number,
		}
	}
	slices.SortStableFunc(found, func(a, b outdated) int {
		return cmp.Or(slices.Compare(p.rankInTurn(a), p.rankInTurn(b)), slices.Compare(rank(a), rank(b)))
	})
	return found
}

// rankInTurn is equal for all reads of a schedule that was not compared.
func (p played) rankInTurn(o outdated) []int {
	if !o.read.inTurn.differs || o.read.stopsRequest() {
		return o.read.rankInTurn()
	}
	return append(o.read.rankInTurn(), unless(p.endsDifferently(o.read.object)), unless(!addsInPlace(o.write, o.read)))
}

// unless sorts first what has a property.
func unless(has bool) int {
	if has {
		return 0
	}
	return 1
}

func (p played) endsDifferently(table string) bool {
	table = table[strings.LastIndexByte(table, '.')+1:]
	return p.Outcome.Serial != nil && slices.ContainsFunc(p.Outcome.Serial.Lines, func(l schedule.ComparisonLine) bool {
		return slices.Contains(strings.Fields(strings.ReplaceAll(l.What, ".", " ")), table)
	})
}

func (p played) rowLockOf(actor int) *access {
	return p.first(func(a *access) bool { return a.Actor == actor && a.locksRows() })
}

// isPair reports whether the first two requests run different code.
func (p played) isPair() bool {
	route := func(actor int) string {
		name, _, _ := strings.Cut(p.Actors[actor], " (another ")
		return strings.TrimRight(strings.TrimPrefix(name, "another "), " 0123456789")
	}
	return len(p.Actors) > 1 && route(0) != route(1)
}

func (p played) unlockedInPair() Cause {
	if !p.isPair() {
		return Cause{}
	}
	return p.unlockedRead()
}

func (p played) unlockedRead() Cause {
	found := p.outdatedReads()
	at := slices.IndexFunc(found, func(o outdated) bool { return o.read.mayHaveDecided() })
	if at < 0 {
		return Cause{}
	}
	o := found[at]
	reader, other := p.Actors[o.read.Actor], p.Actors[o.missed.Actor]
	how := "without a lock"
	if lockingRows.MatchString(o.read.SQL) && !o.read.InTransaction {
		how = "outside a transaction, where a lock ends at once"
	}
	c := explain("", []int{o.read.number, o.write.number}, "In step %d, %s %s %s. It missed the %s of %s (step %d), and wrote to %s (step %d).",
		o.read.number, reader, staleRead{read: o.read, write: o.missed}.did(), how, o.missed.verb, other, o.missed.number, o.write.object, o.write.number)
	c.Cited = []int{o.missed.number}

	lock := p.rowLockOf(o.missed.Actor)
	own := p.rowLockOf(o.read.Actor)
	if lock != nil && own != nil && own.SQL == lock.SQL && own.number < o.read.number && own.object != o.read.object {
		lock = nil // each has locked a row of its own
	}
	back := slices.IndexFunc(found, func(b outdated) bool {
		return b.read.Actor == o.missed.Actor && b.read.object == o.write.object && (lock == nil || lock.number > b.read.number)
	})
	switch {
	case back >= 0:
		c.add(adviceForBoth(o, found[back]), found[back].read, "The other %s read %s without a lock too", p.actor, o.write.object)
	case lock != nil && (lock.object == o.read.object || !o.isOfOneRow()):
		c.Culprit = reader
		advice := fmt.Sprintf("Let %s lock that row too when it checks, with SELECT … FOR UPDATE in the transaction of its write.", reader)
		c.add(advice, lock, "The other %s locks its row of %s", p.actor, lock.object)
	case o.isOfOneRow():
		c.Culprit = reader
		c.Advice = fmt.Sprintf("Let %s read the row with SELECT … FOR UPDATE, in the transaction of its write.", reader)
	default:
		c.Advice = lockShared
	}
	return c
}

const (
	lockInBoth  = "In both, read the row with SELECT … FOR UPDATE in the transaction of the write, or check and change it in one UPDATE."
	lockShared  = "In both, lock a row that they share before they check, with SELECT … FOR UPDATE in the transaction of the write."
	orUniqueRow = "If the two rows must never be equal, a unique index serves too."
)

func adviceForBoth(a, b outdated) string {
	switch sameTable := a.read.object == b.read.object; {
	case sameTable && a.isOfOneRow() && b.isOfOneRow():
		return lockInBoth
	case sameTable && a.read.none && a.missed.verb == "INSERT":
		return join(lockShared, orUniqueRow)
	}
	return lockShared
}
