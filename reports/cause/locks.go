package cause

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

var (
	takingLock    = regexp.MustCompile(`(?i)\b(pg_(try_)?advisory_(xact_)?lock|get_lock)\s*\(`)
	releasingLock = regexp.MustCompile(`(?i)\b(pg_advisory_unlock|release_lock)\s*\(|^(DEL|UNLINK|EVAL|EVALSHA) `)
)

// sends is the number of the first step whose text matches; 0 if there is none.
func (p played) sends(text *regexp.Regexp) int {
	return 1 + slices.IndexFunc(p.Steps, func(t schedule.Taken) bool { return text.MatchString(t.Step.SQL) })
}

// tookLock is the number of the step after which a request first held a lock, in Redis or in the database; 0 for none.
func (p played) tookLock(actor int) int {
	if a := p.first(func(a *access) bool { return a.Actor == actor && a.isKey() && a.claims && !a.none }); a != nil {
		return a.ended
	}
	return 1 + slices.IndexFunc(p.Steps, func(t schedule.Taken) bool {
		return slices.ContainsFunc(t.Ended, func(e schedule.Ended) bool {
			return e.Step.Actor == actor && e.Code == "" && takingLock.MatchString(e.Step.SQL) && !valuesOf(e.Read).sayNo()
		})
	})
}

// takeover finds a key that expired in a step while its holder was at work, and that another request then wrote.
func (p played) takeover() (held, taken *access, at int) {
	at = 1 + slices.IndexFunc(p.Steps, func(t schedule.Taken) bool { return t.Step.Kind == schedule.Expire })
	for _, a := range p.where(func(a *access) bool { return !a.isSQL() && !a.isCall() && a.durable > at }) {
		b := p.twin(a)
		if b != nil && b.number < at && p.first(func(c *access) bool { return c.Actor == b.Actor && c.number > at }) != nil {
			return b, a, at
		}
	}
	return nil, nil, 0
}

func (p played) lockExpired() Cause {
	held, taken, at := p.takeover()
	if held == nil {
		return Cause{}
	}
	advice := fence
	if byCall(p.Outcome.Violated[0]) { // no index stops a call
		advice = keyForCall
	}
	c := explain(advice, []int{held.number, at, taken.number}, "A key expired (step %d) while %s was still at work, and both %s wrote %s (%s).",
		at, p.Actors[held.Actor], p.actors, taken.object, both(held, taken))
	c.Outlived = true
	return c
}

// outlivedClaim explains a takeover that has doubled no work.
func (p played) outlivedClaim() Cause {
	held, taken, at := p.takeover()
	if held == nil {
		return Cause{}
	}
	c := explain("", []int{held.number, at, taken.number}, "The claim of %s expired while it was still at work (step %d), and %s took over (step %d).",
		p.Actors[held.Actor], at, p.Actors[taken.Actor], taken.number)
	c.Outlived = true
	if refused := p.first(func(a *access) bool { return a.duplicate && a.number > at }); refused != nil {
		c.add(takeAsDone, refused, "A unique index of %s refused the row of %s", refused.object, p.Actors[refused.Actor])
	}
	deleted := p.first(func(a *access) bool {
		return a.Actor == held.Actor && a.object == held.object && a.number > taken.number && (a.verb == "DEL" || a.verb == "UNLINK")
	})
	if deleted != nil {
		c.add(releaseOwn, deleted, "The key was no longer its own when %s deleted it", p.Actors[held.Actor])
	}
	return c
}

// releasedEarly finds a request that let another one in before its own writes were committed.
func (p played) releasedEarly() Cause {
	for i, taken := range p.Steps {
		at, actor := i+1, taken.Step.Actor
		if held := p.tookLock(actor); held == 0 || held >= at || !releasingLock.MatchString(taken.Step.SQL) {
			continue
		}
		for _, w := range p.where(func(w *access) bool { return w.Actor == actor && w.number < at && w.durable > at }) {
			missed := p.first(func(r *access) bool {
				return r.Actor != actor && r.verb == "" && r.object == w.object && p.tookLock(r.Actor) >= at && r.number >= at && r.ended < w.durable
			})
			if missed != nil {
				return explain(releaseLater, []int{at, missed.number, w.durable},
					"In step %d, %s released its lock before it committed (step %d). In between, %s took the lock and read %s (step %d).",
					at, p.Actors[actor], w.durable, p.Actors[missed.Actor], missed.object, missed.number)
			}
		}
	}
	return Cause{}
}

// lockOverwritten finds a key in Redis that both requests set before their work and deleted after it, and held at once.
func (p played) lockOverwritten() Cause {
	for _, b := range p.doubled() {
		if !b.isKey() || b.claims || !strings.HasPrefix(b.verb, "SET") {
			continue
		}
		a := p.twin(b)
		release := p.first(func(d *access) bool { return d.object == b.object && (d.verb == "DEL" || d.verb == "UNLINK") })
		if release == nil || release.number < b.number {
			continue
		}
		c := explain(setIfAbsent, []int{a.number, b.number}, "Both %s set %s (%s) without NX, so both held it.", p.actors, b.object, both(a, b))
		if s, found := p.staleReadOf(b.object); found {
			c.Facts = "Both " + p.actors + " found nothing in " + b.object + " (" + both(s.read, s.other) + "), and then set it (" + both(a, b) + ")."
			c.Steps = append([]int{s.read.number, s.other.number}, c.Steps...)
		}
		return c
	}
	return Cause{}
}

// readBeforeLock finds a request that relied on a read from before it had the lock.
func (p played) readBeforeLock() Cause {
	for _, r := range p.where(func(r *access) bool { return r.verb == "" && (r.none || r.read.sayNo()) && r.mayHaveDecided() }) {
		locked := p.tookLock(r.Actor)
		written := p.first(func(w *access) bool {
			return w.Actor != r.Actor && w.object == r.object && w.durable > r.ended && w.durable <= locked && p.twin(w) != nil
		})
		again := p.first(func(b *access) bool {
			return b.Actor == r.Actor && b.verb == "" && b.object == r.object && b.number > locked
		})
		if written != nil && again == nil && !written.claims {
			return explain(readAgain, []int{r.number, written.number, locked},
				"In step %d, %s found nothing in %s. Then %s wrote there (step %d). After it got the lock (step %d), %[2]s did not look again.",
				r.number, p.Actors[r.Actor], r.object, p.Actors[written.Actor], written.number, locked)
		}
	}
	return Cause{}
}

// refusedLock finds a request that did not get a lock, did nothing else, and was answered with a server error.
func (p played) refusedLock() Cause {
	for i, taken := range p.Steps {
		actor := taken.Step.Actor
		denied := slices.ContainsFunc(taken.Ended, func(e schedule.Ended) bool {
			return e.Step.Actor == actor && takingLock.MatchString(e.Step.SQL) && valuesOf(e.Read).sayNo()
		}) || p.first(func(a *access) bool { return a.number == i+1 && a.claims && a.none && a.isKey() }) != nil
		if !denied || p.first(func(a *access) bool { return a.Actor == actor && a.number > i+1 }) != nil {
			continue
		}
		for _, later := range p.Steps[i:] {
			for _, answer := range later.Answers {
				if answer.Actor == actor && answer.Status >= 500 {
					return explain(answerBusy, []int{i + 1}, "In step %d, %s did not get the lock, and was then %s.",
						i+1, p.Actors[actor], contract.Answered(answer.Shown()))
				}
			}
		}
	}
	return Cause{}
}
