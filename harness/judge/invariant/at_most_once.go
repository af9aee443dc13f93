package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
)

// atMostOnce counts each source of evidence by itself. While the key store is out, tier 2 promises no dedup by the key, but the provider still does by
// the forwarded one (contract, section 6.7). While the middleware is off, nothing is promised.
var atMostOnce = Invariant{
	ID:      "at-most-once",
	Meaning: "For each key, user and endpoint there is at most one execution, counted in orders, audit rows, charges, and calls to other services",
	Unit:    "keys",
	Needs:   []EvidenceKind{NeedExecutions},
	ByFault: true,
	judge: func(ix *index, res *checked) {
		others := ix.otherSources()
		for _, sc := range ix.scopes {
			if !sc.mustExecuteOnce() || sc.erased {
				continue
			}
			if ix.isTraced(sc) {
				res.countCheckedIn(sc.faults)
			}
			if sc.off {
				continue
			}
			counted := false
			var several []execution // by the first source that shows more than are allowed
			for _, list := range [][]execution{sc.orderExecutions(), sc.auditExecutions()} {
				list = withinOneLifetime(list, sc.route.TTL, ix.contract.Deadline)
				if several == nil && len(list) > max(1, sc.lives) {
					several = list
				}
			}
			if several != nil && sc.failedOpen() {
				several, counted = nil, true
				res.countFailedOpen(sc)
			}
			if several == nil && len(sc.charges) > 1 && !sc.expiring {
				several = chargeExecutions(sc.charges)
			}
			if several == nil && !sc.expiring && !sc.failedOpen() {
				if several = sc.repeatedCalls(); several == nil {
					several = sc.repeatedIn(others)
				}
			}
			if several == nil {
				if !counted {
					ix.judgeOwned(sc, res)
				}
				continue
			}
			rows, what, called := exampleRows(several), "executed", false
			switch rows[0].Table {
			case "charges":
				what, called = "charged", true
			case "calls":
				what, called = "executed at another service", true
			}
			v := sc.violation(fmt.Sprintf("%s was %s %d times: %s.", sc, what, len(several), listIDs(rows)), sc.attemptsOf(several)...)
			v.Rows, v.Expected, v.Seen = rows, "at most 1 execution", fmt.Sprintf("%d executions", len(several))
			v.Harm, v.Called = harmOfExecutions(len(several), rows[0]), called
			v.Harms = nameOfExecutions(rows[0])
			if w := ix.workOf(sc); w != nil {
				v = withWorstPlace(v, w.Surplus)
			}
			if !called || !ix.asksAboutCall(res) {
				res.addViolationIn(sc.faults, v)
			}
		}
		ix.countCalls(res)
		ix.judgeDrift(res, true)
		for _, r := range ix.set.Repeated {
			if !r.Counts() {
				res.addViolation(violation{
					Sentence: fmt.Sprintf("A single request was sent again twice, and executed again each time: %s.", r),
					Expected: "no change by a repeated request", Seen: r.Table + "." + r.Column + " changed each time",
					Repeated: true,
				})
			}
		}
	},
}

// asksAboutCall makes a question of a doubled call, if the test itself may have changed its key.
func (ix *index) asksAboutCall(res *checked) bool {
	if ix.effects.MayRekey {
		res.doubt, res.asked, res.questions = decide.Rekeyed.Text, true, result.AddQuestions(res.questions, decide.Rekeyed)
	}
	return ix.effects.MayRekey
}

// otherSources are the executions by their owner that each source of evidence shows beside the one that orders were made from.
func (ix *index) otherSources() (list []map[string][]execution) {
	for i := 1; i < len(ix.set.Sources); i++ {
		s, by := &ix.set.Sources[i], map[string][]execution{}
		for n := range s.Executions {
			e := &s.Executions[n]
			by[e.Owner] = append(by[e.Owner], execution{rows: []source{{named: e, in: s.Name}}})
		}
		list = append(list, by)
	}
	return list
}

// repeatedIn are the executions of the key in the first source that shows several. Each source has shown single requests once before the traffic.
func (s *scope) repeatedIn(sources []map[string][]execution) []execution {
	for _, by := range sources {
		if list := by[evidence.Owner(s.key, s.user)]; len(list) > max(1, s.lives)*max(1, s.route.Evidence.Orders) {
			return list
		}
	}
	return nil
}

// countFailedOpen counts a key that ran more than once, as its route may without the key store.
func (r *checked) countFailedOpen(sc *scope) {
	r.failedOpen++
	r.countPerFault(sc.faults, func(t *verdict.FaultCounts) { t.FailedOpen++ })
}
