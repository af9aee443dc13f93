package effect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// bookkeeper accounts for each change of a comparison: as compared, declared, harmless, a violation or a question.
type bookkeeper struct {
	declared  Declared
	tables    *tableSet
	timers    *timers
	controls  *controlSet
	queues    *queueSet
	rules     *ruleSet
	grounds   *groundSet
	baseline  *baseline
	describer *describer

	jobQueues func() []JobQueue
}

// posting is a row that came or went, or a value that was updated.
type posting struct {
	aspect
	rule     *rule // that has set it aside; nil if it is in a tally
	ofNewRow bool  // the updated row came in the same window
}

// The accounts that need no rule.
var (
	asViolation = &rule{account: result.AccountViolation}
	asQuestion  = &rule{account: result.AccountQuestion, ground: groundAssumed}
	asCompared  = &rule{account: result.AccountCompared}
)

// excuse notes the rule that accounts for what a comparison has not compared at a place.
func (c *Comparison) excuse(p Place, r *rule) {
	if c.accounts == nil {
		c.accounts = map[Place]*rule{}
	}
	if c.accounts[p] == nil || c.accounts[p] == asCompared {
		c.accounts[p] = r
	}
}

// differenceAt returns the finding or the question about a place; nil if there is none.
func (c *Comparison) differenceAt(p Place) *Difference {
	for _, list := range [][]Difference{c.Differences, c.Uncompared} {
		if i := slices.IndexFunc(list, func(d Difference) bool { return d.Place == p }); i >= 0 {
			return &list[i]
		}
	}
	return nil
}

// book enters the postings of some windows into the ledger of a comparison. What nothing accounts for becomes a question.
func (bo *bookkeeper) book(c *Comparison, windows ...*measured) {
	for _, w := range windows {
		for _, p := range w.sortedPostings() {
			if r, _ := bo.accountFor(c, w, p); r == nil {
				bo.askAbout(c, w, p)
			}
		}
	}
	bo.noteJobQueues(c)
	sums := map[result.Entry]int{}
	for _, w := range windows {
		for p, n := range w.postings {
			r, why := bo.accountFor(c, w, p)
			if r == byStoredAnswer { // one entry for all members of the answer
				p.Column, _, _ = strings.Cut(p.Column, ".")
			}
			e := result.Entry{Place: p.Place.String(), Account: r.account, Ground: r.ground, Rule: r.name, Why: cmp.Or(why, r.why)}
			e.Title = bo.controls.mailTitle(p.Table)
			if e.Ground == "" {
				e.Ground = bo.groundOfEntry(r, p.aspect)
			}
			sums[e] += n
		}
	}
	entries := slices.SortedFunc(maps.Keys(sums), func(a, b result.Entry) int { return cmp.Compare(a.Why, b.Why) })
	for i, e := range entries {
		entries[i].Changes = sums[e]
	}
	c.Ledger = c.Ledger.Add(entries...)
	bo.assumeSessions(c)
}

// groundOfEntry is the ground of a place that is compared. A violation that the target file does not declare is shown.
func (bo *bookkeeper) groundOfEntry(r *rule, a aspect) string {
	if a.quantity == changed && !talliesOf(bo.controls.firsts, a).some((*tally).exists) {
		a.quantity = filled
	}
	if g := bo.grounds.groundOf(a); g.proves() || r != asViolation {
		return g.kind
	}
	return groundShown
}

func (w *measured) sortedPostings() []posting {
	return slices.SortedFunc(maps.Keys(w.postings), func(a, b posting) int { return compareAspects(a.aspect, b.aspect) })
}

// accountFor returns the account of a posting, and what people should know about it. It is nil if there is none.
func (bo *bookkeeper) accountFor(c *Comparison, w *measured, p posting) (r *rule, why string) {
	if bo.declared.ignores(p.Place) {
		return byNotCompared, ""
	}
	if p.rule != nil {
		return p.rule, ""
	}
	if d := cmp.Or(c.differenceAt(p.Place), bo.baseline.comparison.differenceAt(p.Place)); d != nil && d.Class == Effect {
		return asViolation, d.Sentence
	} else if d != nil {
		return asQuestion, d.Sentence
	}
	if r = cmp.Or(bo.rules.ruleFor(p.aspect), c.accounts[p.Place]); r != nil && (r != asCompared || w.Kind == Tested) {
		return r, bo.whyCompared(r, p.Place)
	}
	switch {
	case !bo.controls.usable() && len(bo.controls.deliveries) == 0:
		return asQuestion, "the controls are missing"
	case w.Kind.showsExecutions():
		return asCompared, bo.whyCompared(asCompared, p.Place)
	case p.ofNewRow:
		return bo.accountForRow(c, w, p.Table)
	case p.quantity == inserted, !w.of(p.aspect).nonzero():
		return byUndone, ""
	}
	return bo.ruleForControl(w, p.aspect), ""
}

// accountForRow is the account of the new rows of a table, which covers their values.
func (bo *bookkeeper) accountForRow(c *Comparison, w *measured, table string) (*rule, string) {
	r, why := bo.accountFor(c, w, posting{aspect: rowsOf(table, added)})
	return cmp.Or(r, asQuestion), why
}

// showsExecutions reports whether windows of a kind hold single executions, with which all others are compared.
func (k Kind) showsExecutions() bool {
	return k == Fresh || k == Varied || k == WarmUp || k == Keyless || k == Other || k == Handover || k == Serial
}

// ruleForControl accounts for a change in a control that should have none, and in which no difference was found.
func (bo *bookkeeper) ruleForControl(w *measured, a aspect) *rule {
	switch {
	case bo.tables.stores[a.Table] == Unnamed: // see addConnections
		return asCompared
	case w.Kind == NoWork, w.Kind == Invalid:
		return byNoWork
	case bo.declared.Shared:
		return byURL
	case w.Kind == Refusal && a.quantity == added:
		return byFailureNote
	case w.Kind == Refusal && a.quantity == changed && talliesOf(bo.controls.refusals, a).shareRows():
		return byOverwrite
	case w.Kind == Stopping && (a.quantity == removed || a.quantity == changed || a.quantity == amount && !w.of(a).large):
		return byShutdown
	case w.Kind == Idle && bo.timers.isBackground(a):
		return byTimer
	case (w.Kind == Idle || w.Kind == Late) && (bo.queues.isAwaited(a) || bo.controls.endsAsFreshRows(w, a.Place)):
		return asCompared
	}
	return nil
}

func (bo *bookkeeper) whyCompared(r *rule, p Place) string {
	if r != asCompared {
		return ""
	}
	return bo.describer.does()[p]
}

// askAbout adds the question about a posting that has no account.
func (bo *bookkeeper) askAbout(c *Comparison, w *measured, p posting) {
	request := bo.declared.Words().Request
	when := map[Kind]string{
		Repetition: "with a repeated " + request, Refusal: "with a refused " + request, Stopping: "when the service stopped",
		Idle: "without a " + request, Late: "without a " + request,
	}[w.Kind]
	d := bo.describer.newDifference(p.aspect, w.Kind, w.of(p.aspect))
	d.More, d.Example = true, w.changesAt(p.Place)
	d.Sentence = fmt.Sprintf("%s changed %s, and Idemstorm cannot tell why.", p.Place, cmp.Or(when, "during the test"))
	c.Uncompared = append(c.Uncompared, d)
}

// noteJobQueues says which differences lie in a JobQueue.
func (bo *bookkeeper) noteJobQueues(c *Comparison) {
	if len(c.Differences)+len(c.Uncompared) == 0 {
		return
	}
	queues := bo.jobQueues()
	for _, list := range []*[]Difference{&c.Differences, &c.Uncompared} {
		*list = slices.Clone(*list)
		for i, d := range *list {
			if at := slices.IndexFunc(queues, func(q JobQueue) bool { return q.holds(d.Place, bo.tables.stores[d.Table]) }); at >= 0 {
				(*list)[i].JobQueue = &queues[at]
			}
		}
	}
}

// assumeSessions names those that the ledger of a comparison has set aside.
func (bo *bookkeeper) assumeSessions(c *Comparison) {
	for _, s := range bo.declared.Sessions {
		for _, e := range c.Ledger {
			if e.Rule == bySession.name && e.Place == s.Place().Table && !bo.declared.namesOnceIn(e.Place) {
				addLine(&c.Assumed, s.Assumption())
			}
		}
	}
}
