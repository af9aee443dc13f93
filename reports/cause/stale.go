package cause

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// staleRead is two reads of one object by two requests, before either request had committed its next write there.
type staleRead struct{ read, other, write *access }

func (p played) staleReads() (found []staleRead) {
	for i, a := range p.all {
		for _, b := range p.all[i+1:] {
			if a.verb+b.verb != "" || a.Actor == b.Actor || a.object != b.object || a.none != b.none || !slices.Equal(a.read, b.read) {
				continue
			}
			writes := p.where(func(w *access) bool {
				return w.object == a.object && w.durable > 0 && staleRead{read: a, other: b}.precedes(w)
			})
			if len(writes) > 0 && !slices.ContainsFunc(writes, func(w *access) bool { return w.durable <= b.ended }) {
				s := staleRead{a, b, writes[0]}
				if at := slices.IndexFunc(writes, func(w *access) bool { return w.does("INSERT") }); at >= 0 && s.absent() {
					s.write = writes[at] // it adds what was looked for; an earlier update is of other rows
				}
				found = append(found, s)
			}
		}
	}
	return found
}

// precedes reports whether one of the two requests makes a write after its own read.
func (s staleRead) precedes(w *access) bool {
	return w.Actor == s.read.Actor && w.number > s.read.number || w.Actor == s.other.Actor && w.number > s.other.number
}

// decidingReads lists the stale reads that may have decided the race. A read that stops its request in turn is proved.
// Without one, it keeps those of the tables that end like no serial order, since each request may also save a session.
func (p played) decidingReads() []staleRead {
	found := slices.DeleteFunc(p.staleReads(), func(s staleRead) bool { return !s.read.mayHaveDecided() || !s.other.mayHaveDecided() })
	for _, isLikelier := range []func(staleRead) bool{
		func(s staleRead) bool { return s.compared().stopsRequest() },
		func(s staleRead) bool { return p.endsDifferently(s.read.object) },
	} {
		if slices.ContainsFunc(found, isLikelier) {
			return slices.DeleteFunc(found, func(s staleRead) bool { return !isLikelier(s) })
		}
	}
	return found
}

// compared is the one of the two reads that is known to differ in turn, or else the first.
func (s staleRead) compared() *access {
	if s.other != nil && s.other.inTurn.differs && !s.read.inTurn.differs {
		return s.other
	}
	return s.read
}

// rankInTurn is equal for all stale reads of a schedule that was not compared.
func (s staleRead) rankInTurn() []int {
	return append(s.compared().rankInTurn(), unless(!addsInPlace(s.write, s.compared())))
}

func (p played) staleReadOf(object string) (s staleRead, found bool) {
	for _, s := range p.staleReads() {
		if s.read.object == object {
			return s, true
		}
	}
	return s, false
}

// afterStaleRead begins a cause with the reads that let both requests come that far, if there are any.
func (p played) afterStaleRead(object string, c Cause) Cause {
	if s, found := p.staleReadOf(object); found {
		c.Facts, c.Steps = join(s.facts(p.actors), c.Facts), append([]int{s.read.number, s.other.number}, c.Steps...)
	}
	return c
}

// hasLock is a sign that the reads are of two rows with equal values.
func (s staleRead) hasLock() bool { return s.read.locksRows() || s.other.locksRows() }

// absent says that the reads looked for something, and did not find it.
func (s staleRead) absent() bool { return s.read.none || s.read.read.sayNo() }

// values are those that the write has changed, or else those that differ in turn, or else all if they are few.
func (s staleRead) values() values {
	_, assignments, _ := strings.Cut(strings.ToLower(noise.ReplaceAllString(s.write.SQL, "")), " set ")
	assignments, _, _ = strings.Cut(assignments, " where ")
	differing, candidates := s.compared().inTurn.values, s.read.read
	if len(differing) > 0 {
		candidates = differing
	}
	changed := candidates.where(func(v value) bool {
		named := regexp.MustCompile(`\b` + regexp.QuoteMeta(strings.ToLower(strings.ToValidUTF8(v.column, ""))) + ` ?=`)
		return named.MatchString(assignments) && !slices.Contains(s.write.wrote, v)
	})
	if len(changed) == 0 && (len(differing) > 0 || len(candidates) <= mostValues) {
		return candidates
	}
	return changed
}

// overwrites says that the write sets a number which the request has read, instead of adding to it.
func (s staleRead) overwrites() bool {
	return slices.ContainsFunc(s.write.wrote, func(w value) bool {
		_, err := strconv.ParseFloat(w.text, 64)
		return err == nil && slices.ContainsFunc(s.read.read, func(r value) bool { return r.column == w.column && r != w })
	})
}

// did says what the first read has found.
func (s staleRead) did() string {
	switch read := s.values(); {
	case s.read.none:
		return "found nothing in " + s.read.object
	case read.String() == "1" && !aggregating.MatchString(s.read.SQL):
		return "found a row in " + s.read.object
	case len(read) > 0:
		return "read `" + read.String() + "`"
	}
	return "read " + s.read.object
}

func (s staleRead) facts(actors string) string {
	return fmt.Sprintf("Both %s %s (%s) before either committed.", actors, s.did(), both(s.read, s.other))
}

// explainStale adds what the requests wrote after their reads.
func (p played) explainStale(s staleRead, advice string) Cause {
	did := func(w *access) string {
		if wrote := w.wrote.where(func(v value) bool { return !slices.Contains(s.read.read, v) }); len(wrote) > 0 {
			return "wrote `" + wrote.String() + "` to " + w.object
		}
		return "wrote to " + w.object
	}
	then := fmt.Sprintf("Then %s %s (step %d).", p.Actors[s.write.Actor], did(s.write), s.write.number)
	isTwin := func(w *access) bool {
		isAlike := w.Actor != s.write.Actor && w.object == s.write.object && w.verb == s.write.verb
		return isAlike && w.durable > s.other.ended && s.precedes(w)
	}
	twin := cmp.Or(p.first(func(w *access) bool { return isTwin(w) && w.SQL == s.write.SQL }), p.first(isTwin))
	switch {
	case twin == nil:
	case did(twin) == did(s.write):
		then = fmt.Sprintf("Then each %s (%s).", did(twin), both(s.write, twin))
	default:
		then = fmt.Sprintf("%s, and %s %s (step %d).", strings.TrimSuffix(then, "."), p.Actors[twin.Actor], did(twin), twin.number)
	}
	c := Cause{Facts: join(s.facts(p.actors), then), Advice: advice, Steps: []int{s.read.number, s.other.number}, Cited: []int{s.write.number}}
	if twin != nil {
		c.Cited = append(c.Cited, twin.number)
	}
	return c
}

// guards lists the stale reads that may have decided on the work that was done twice, the likeliest first. Where the
// results in turn do not tell, that is a row that was missing and then inserted; what was written with the work or soonest
// after it; the later read.
func (p played) guards() []staleRead {
	twice := p.doubled()
	if byCall(p.Outcome.Violated[0]) {
		twice = slices.DeleteFunc(twice, func(a *access) bool { return !a.isCall() })
	}
	began, ended := 0, len(p.Steps)
	if at := slices.IndexFunc(twice, func(a *access) bool { return a.does("INSERT") || a.isCall() }); at >= 0 {
		began, ended = p.twin(twice[at]).number, twice[len(twice)-1].number
	}
	rank := func(s staleRead) []int {
		missingRow := s.absent() && s.write.does("INSERT")
		return []int{unless(missingRow), unless(s.write.durable >= began), s.write.durable, unless(s.absent()), unless(s.write.does("INSERT"))}
	}
	found := slices.DeleteFunc(p.decidingReads(), func(s staleRead) bool { return s.other.number > ended })
	slices.SortStableFunc(found, func(a, b staleRead) int {
		return cmp.Or(slices.Compare(a.rankInTurn(), b.rankInTurn()), slices.Compare(rank(a), rank(b)), b.read.number-a.read.number)
	})
	return found
}

var (
	locking   = regexp.MustCompile(`(?i)\bfor (no key )?update\b|advisory|get_lock|serializable|^lock\b`)
	upserting = regexp.MustCompile(`(?is)\bon conflict\b.*\bdo update\b`)
)

func (p played) bothRead() Cause {
	found := p.guards()
	if len(found) == 0 {
		return Cause{}
	}
	s, advice := found[0], ""
	rivals := slices.ContainsFunc(found, func(r staleRead) bool {
		return r.read.object != s.read.object && r.write.durable == s.write.durable && r.write.verb == s.write.verb
	})
	switch {
	case p.first(func(a *access) bool { return a.claims || a.duplicate }) != nil, p.sends(locking) != 0: // it has a guard already
	case s.write.verb == "INSERT" && s.absent() && upserting.MatchString(s.write.SQL):
		advice = skipConflict
	case s.write.does("INSERT") && s.absent():
		advice = insertFirst
	case rivals: // the steps do not tell which of several tables decides
	case s.write.verb == "INSERT":
		advice = lockFirst
	case s.write.verb == "UPDATE":
		advice = updateOnce
	case s.write.does("UPDATE"): // of a document, for which there is no FOR UPDATE
		advice = updateDocument
	case s.write.does("DELETE") && !s.absent():
		advice = deleteFirst
	case !s.write.isSQL() && strings.HasPrefix(s.write.verb, "SET"):
		advice = setIfAbsent
	}
	return p.explainStale(s, advice)
}

// lostUpdate gives advice only if one table is read and then updated. Of several, the steps do not tell the right one.
func (p played) lostUpdate() Cause {
	found := slices.DeleteFunc(p.decidingReads(), func(s staleRead) bool {
		return s.write.verb != "UPDATE" || p.twin(s.write) == nil || p.isOutranked(s)
	})
	slices.SortStableFunc(found, func(a, b staleRead) int {
		return cmp.Or(unless(!a.hasLock())-unless(!b.hasLock()), slices.Compare(a.rankInTurn(), b.rankInTurn()))
	})
	switch {
	case len(found) == 0:
		return Cause{}
	case slices.ContainsFunc(found, func(s staleRead) bool { return s.read.object != found[0].read.object }):
		return p.explainStale(found[0], "")
	}
	s := p.withOverwrite(found[0])
	c := p.explainStale(s, updateOnce)
	if s.overwrites() && !p.readsAgain(s) {
		c.Conclusion = "The second write replaced the first, so one update is lost."
	}
	return c
}

// isOutranked reports whether the results in turn speak more for the read of another table.
func (p played) isOutranked(s staleRead) bool {
	return slices.ContainsFunc(p.decidingReads(), func(other staleRead) bool {
		return other.read.object != s.read.object && slices.Compare(other.rankInTurn(), s.rankInTurn()) < 0
	})
}

// readsAgain reports whether the other request reads a new value before its own write, so that only its check is stale.
func (p played) readsAgain(s staleRead) bool {
	isWritten := func(r value) bool {
		return !slices.Contains(s.read.read, r) && slices.ContainsFunc(s.write.wrote, func(w value) bool { return isSameNumber(r, w) })
	}
	next := p.first(func(a *access) bool {
		isLater := a.Actor != s.write.Actor && a.object == s.write.object && a.number > s.write.number
		return isLater && (a.SQL == s.write.SQL || slices.ContainsFunc(a.read, isWritten))
	})
	return next != nil && next.verb == ""
}

func isSameNumber(a, b value) bool {
	one, err := strconv.ParseFloat(a.text, 64)
	other, failed := strconv.ParseFloat(b.text, 64)
	return err == nil && failed == nil && a.column == b.column && one == other
}

// withOverwrite prefers the update that sets what was read. An earlier one may add to another row.
func (p played) withOverwrite(s staleRead) staleRead {
	sets := func(w *access) bool {
		isAlike := w.Actor == s.write.Actor && w.object == s.write.object && w.verb == s.write.verb
		return isAlike && w.durable > 0 && s.precedes(w) && staleRead{s.read, s.other, w}.overwrites()
	}
	s.write = cmp.Or(p.first(sets), s.write)
	return s
}
