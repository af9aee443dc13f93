package cause

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// Cause explains one violation. The zero value says nothing.
type Cause struct {
	Facts  string // what the steps show
	Advice string
	Steps  []int // numbers of the steps that conflict
}

// String is the facts, and then the advice.
func (c Cause) String() string { return strings.TrimSpace(c.Facts + " " + c.Advice) }

// The advice for schedules.
const (
	refuseDuplicate = "Answer it with 409, or let it take over the claim so that the first request can no longer commit."
	fence           = "A lock that expires cannot protect the work. Put a unique index on the table that the work writes to."
	claimFirst      = "Claim the key first, and do the work only if the claim succeeds."
	heedClaim       = "Do the work only if the claim succeeds, or if the first request can no longer commit."
	addIndex        = "No unique index refused the second row. Add one on the key, without columns that may be NULL."
	lockEarlier     = "Take the lock before the transaction begins, or use READ COMMITTED."
	insertFirst     = "Put a unique index on the key, insert it first, and do the work only if that succeeds."
	setIfAbsent     = "Claim the key with one SET … NX before the work."
	updateOnce      = "Check and change the row in one UPDATE, or read it with SELECT … FOR UPDATE in the same transaction."
	answerDuplicate = "Catch this error, and answer the request as a duplicate."
)

// played is a schedule with its accesses.
type played struct {
	*schedule.Schedule
	*trace
}

// rules are tried in their order, for the worst invariant that a schedule breaks.
var rules = map[string][]func(played) Cause{
	"at-most-once": {
		played.gaveUp, played.lockExpired, played.lostClaim, played.oldSnapshot, played.bothClaimed, played.bothRead,
		played.bothWrote,
	},
	"someone-succeeds":     {played.refusedDuplicate},
	"executed-not-refused": {played.refusedDuplicate},
	"serializable":         {played.lostUpdate},
	"money-conserved":      {played.lostUpdate},
}

func read(s *schedule.Schedule) played {
	p := played{s, newTrace(true)}
	for at, taken := range s.Steps {
		for _, e := range taken.Ended {
			released := at
			for released > 0 && !s.Steps[released].Step.Same(e.Step) {
				released--
			}
			p.add(e, released+1, at+1)
		}
	}
	return p
}

// OfSchedule explains the worst violation of a schedule.
func OfSchedule(s *schedule.Schedule) Cause {
	if len(s.Outcome.Violated) == 0 {
		return Cause{}
	}
	p := read(s)
	for _, rule := range rules[s.Outcome.Violated[0].Invariant] {
		if c := rule(p); c.Facts != "" {
			return c
		}
	}
	return Cause{}
}

func (p played) gaveUp() Cause {
	if !p.GaveUp {
		return Cause{}
	}
	return Cause{Facts: "A duplicate waited for the first request, gave up, and did the work itself.", Advice: refuseDuplicate}
}

func (p played) lockExpired() Cause {
	at := 1 + slices.IndexFunc(p.Steps, func(t schedule.Taken) bool { return t.Step.Kind == schedule.Expire })
	for _, a := range p.where(func(a *access) bool { return !a.isSQL() && a.Store != schedule.HTTP && a.durable > at }) {
		b := p.twin(a)
		if b != nil && b.number < at && p.first(func(c *access) bool { return c.Actor == b.Actor && c.number > at }) != nil {
			return Cause{fmt.Sprintf("A key expired (step %d) while %s was still at work, and both requests wrote %s (%s).",
				at, p.Actors[b.Actor], a.object, both(b, a)), fence, []int{b.number, at, a.number}}
		}
	}
	return Cause{}
}

// lostClaim finds a request that lost the key to another one, and committed the same work all the same.
func (p played) lostClaim() Cause {
	claim := p.first(func(a *access) bool { return a.none && (a.claims || a.duplicate) && p.twin(a) != nil })
	if claim == nil {
		return Cause{}
	}
	ofLoser := p.where(func(a *access) bool { return a.Actor == claim.Actor && a.durable > 0 })
	if slices.ContainsFunc(ofLoser, func(a *access) bool { return a.object == claim.object && a.verb == claim.verb }) {
		return Cause{} // it got the key later
	}
	work := slices.DeleteFunc(ofLoser, func(a *access) bool { return a.object == claim.object || p.twin(a) == nil })
	if len(work) == 0 {
		return Cause{}
	}
	c := Cause{Steps: []int{claim.number}, Facts: fmt.Sprintf("In step %d, %s found the key taken in %s, but it committed %s.",
		claim.number, p.Actors[claim.Actor], claim.object, list(work))}
	for _, a := range work {
		c.Steps = append(c.Steps, a.number)
	}
	switch {
	case work[len(work)-1].number < claim.number:
		c.Advice = claimFirst
	case work[0].number > claim.number:
		c.Advice = heedClaim
	}
	return c
}

var keepsSnapshot = regexp.MustCompile(`(?i)\bisolation\s+level\s+(repeatable\s+read|serializable)\b`)

func (p played) oldSnapshot() Cause {
	began := map[int]int{} // by actor
	for i, taken := range p.Steps {
		if taken.Step.Store == schedule.Postgres && keepsSnapshot.MatchString(taken.Step.SQL) {
			began[taken.Step.Actor] = i + 1
		}
		for _, b := range taken.Blocked {
			if at := began[b.Step.Actor]; at > 0 {
				return Cause{fmt.Sprintf("In step %d, %s waited for a lock. Its isolation level (step %d) kept showing it "+
					"the data from before.", i+1, p.Actors[b.Step.Actor], at), lockEarlier, []int{at, i + 1}}
			}
		}
	}
	return Cause{}
}

func (p played) bothClaimed() Cause {
	a := p.first(func(a *access) bool { return a.isSQL() && a.claims && a.durable > 0 && p.twin(a) != nil })
	if a == nil || p.partial || p.first(func(b *access) bool { return b.object == a.object && b.verb == "DELETE" }) != nil {
		return Cause{}
	}
	b := p.twin(a)
	facts := fmt.Sprintf("Both requests inserted a row into %s (%s) with a statement that skips duplicates.", a.object, both(a, b))
	return Cause{facts, addIndex, []int{a.number, b.number}}
}

// staleRead is two reads of one object by two requests, before either request had committed its write there.
type staleRead struct{ read, other, write *access }

func (p played) staleReads() (found []staleRead) {
	for i, a := range p.all {
		for _, b := range p.all[i+1:] {
			if a.verb+b.verb != "" || a.Actor == b.Actor || a.object != b.object {
				continue
			}
			writes := p.where(func(w *access) bool { return w.object == a.object && w.durable > 0 })
			seen := func(w *access) bool {
				return w.durable <= b.ended || w.Actor == a.Actor && w.number <= a.number || w.Actor == b.Actor && w.number <= b.number
			}
			if len(writes) > 0 && !slices.ContainsFunc(writes, seen) {
				found = append(found, staleRead{a, b, writes[0]})
			}
		}
	}
	return found
}

func (s staleRead) cause(advice string) Cause {
	did := "read"
	if s.read.none && s.other.none {
		did = "found nothing in"
	}
	facts := fmt.Sprintf("Both requests %s %s (%s) before either had committed its write there (step %d).",
		did, s.read.object, both(s.read, s.other), s.write.durable)
	return Cause{facts, advice, []int{s.read.number, s.other.number}}
}

func (p played) bothRead() Cause {
	found := p.staleReads()
	at := slices.IndexFunc(found, func(s staleRead) bool { return s.read.none && s.other.none })
	if at < 0 {
		at = slices.IndexFunc(found, func(s staleRead) bool { return s.write.verb == "INSERT" })
	}
	if at < 0 {
		return p.lostUpdate()
	}
	switch s := found[at]; {
	case p.first(func(a *access) bool { return a.claims || a.duplicate }) != nil:
		return s.cause("") // it has a claim already
	case s.write.verb == "INSERT":
		return s.cause(insertFirst)
	case s.write.Store == schedule.Redis && strings.HasPrefix(s.write.verb, "SET"):
		return s.cause(setIfAbsent)
	default:
		return s.cause("")
	}
}

// lostUpdate gives advice only if one table is read and then updated. Of several, the steps do not tell the right one.
func (p played) lostUpdate() Cause {
	found := slices.DeleteFunc(p.staleReads(), func(s staleRead) bool { return s.write.verb != "UPDATE" || p.twin(s.write) == nil })
	switch {
	case len(found) == 0:
		return Cause{}
	case slices.ContainsFunc(found, func(s staleRead) bool { return s.read.object != found[0].read.object }):
		return found[0].cause("")
	}
	return found[0].cause(updateOnce)
}

func (p played) bothWrote() (c Cause) {
	twice := p.where(func(a *access) bool { return a.durable > 0 && p.twin(a) != nil && p.twin(a).number < a.number })
	if len(twice) == 0 {
		return c
	}
	for _, a := range twice {
		c.Steps = append(c.Steps, p.twin(a).number, a.number)
	}
	c.Facts = "Both requests committed the same writes, the second time in " + list(twice) + "."
	looks := func(a *access) bool { return a.verb != "INSERT" || a.none || conditional.MatchString(a.SQL) }
	if !p.partial && p.first(looks) == nil {
		c.Facts, c.Advice = c.Facts+" No statement looked for the key.", insertFirst
	}
	return c
}

var conditional = regexp.MustCompile(`(?i)\b(select|conflict|duplicate|ignore)\b`)

func (p played) refusedDuplicate() Cause {
	for _, a := range p.where(func(a *access) bool { return a.duplicate && p.twin(a) != nil }) {
		wentOn := p.first(func(b *access) bool { return b.Actor == a.Actor && b.number > a.number }) != nil
		for _, taken := range p.Steps {
			for _, answer := range taken.Answers {
				if answer.Actor == a.Actor && answer.Status >= 400 && !wentOn {
					return Cause{fmt.Sprintf("A unique index of %s refused the row of %s (step %d), which was then answered %d.",
						a.object, p.Actors[a.Actor], a.number, answer.Shown()), answerDuplicate, []int{p.twin(a).number, a.number}}
				}
			}
		}
	}
	return Cause{}
}

// Breaking is the index of the step that breaks the rule, or -1. For work that was done twice in SQL it is the last
// commit of such work, and not what came after it, such as the release of a lock.
func Breaking(s *schedule.Schedule) int {
	last := 0
	if v := s.Outcome.Violated; len(v) > 0 && v[0].Invariant == "at-most-once" && v[0].Call == "" {
		p := read(s)
		for _, a := range p.where(func(a *access) bool { return a.Store == schedule.MySQL && p.twin(a) != nil }) {
			last = max(last, a.durable)
		}
	}
	if last == 0 { // the explorer follows the transactions of PostgreSQL itself
		return s.ViolationIndex()
	}
	return last - 1
}

func both(a, b *access) string {
	return fmt.Sprintf("steps %d and %d", min(a.number, b.number), max(a.number, b.number))
}

// list names the first writes.
func list(writes []*access) string {
	const most = 3
	var names []string
	for _, a := range writes[:min(len(writes), most)] {
		names = append(names, fmt.Sprintf("step %d (%s %s)", a.number, a.verb, strings.TrimPrefix(a.object, a.verb+" ")))
	}
	if len(writes) > most {
		names = append(names, fmt.Sprintf("%d more", len(writes)-most))
	}
	return strings.Join(names, ", ")
}
