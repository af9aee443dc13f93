package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// ackedDurable expects one whole execution of an acknowledged key, and one for each fresh answer to a request without a key.
var ackedDurable = Invariant{
	ID:      "acked-durable",
	Meaning: "For each successful answer there is exactly one execution, also after all faults",
	Unit:    "acknowledged keys",
	Needs:   []EvidenceKind{NeedBacking},
	ByFault: true,
	judge: func(ix *index, res *checked) {
		if ix.limits.Loss.stated() && len(ix.lost) == 0 {
			res.doubt = fmt.Sprintf("the scenario allows a loss (%s), but nothing was lost. So this run did not test the check for lost orders", ix.limits.Loss)
		}
		lateJobs := 0
		for _, sc := range ix.lives {
			accused := res.count
			lateJobs += ones(ix.judgeAcked(sc, res))
			if res.count == accused {
				ix.judgeOwnedLoss(sc, res)
			}
		}
		ix.judgeDrift(res, false)
		ix.judgeSharedCalls(res)
		if lateJobs > 0 {
			res.doubt = fmt.Sprintf("%d successful %s have not been executed yet. A worker was killed, and its queue may repeat the jobs later. Write how long this takes at most: recovers_within", lateJobs, ix.contract.Words().Requests)
		}
	},
}

// judgeAcked looks for the work of a key in the evidence. late says that its job may still come.
func (ix *index) judgeAcked(sc *scope, res *checked) (late bool) {
	ix.judgeAlreadyDone(sc, res)
	if sc.route == nil || sc.any(contract.AnswerFresh, contract.AnswerReplay, contract.AnswerDone) == nil {
		return false
	}
	if sc.key == "" && !ix.contract.Traced { // its rows name no key
		return false
	}
	if sc.route.Evidence.Orders > 0 && ix.set.Orders != nil {
		res.countCheckedIn(sc.faults)
		list, want, fresh := sc.orderExecutions(), sc.route.Evidence.Orders, sc.count(contract.AnswerFresh)
		foreign := slices.IndexFunc(sc.orders, func(o *evidence.Order) bool { return o.SavedFor != "" })
		part := slices.IndexFunc(list, func(e execution) bool { return e.legs != want })
		switch {
		case sc.gone: // the scenario allows the loss, and the verdict lists it
		case len(list) == 0 && (ix.isJudgedBySituation(contract.SimilarKey, sc) && !ix.loses() || ix.isJudgedBySituation(contract.OtherUser, sc)): // that row says what became of them
		case len(list) == 0 && ix.readings.guessed[sc] != nil:
			res.askAboutGuess(ix.readings.guessed[sc])
		case part >= 0:
			sc.missing(list[part:part+1], fmt.Sprintf("%d of %d %ss", list[part].legs, want, sc.rowName()), res)
		case len(list) == 0 && !ix.contract.RecoveryStated && slices.ContainsFunc(ix.windows, func(w window) bool { return w.jobs && sc.attempts()[0].sent < w.healed }):
			late = true
		case len(list) == 0:
			sc.missing(nil, "no "+sc.work(), res)
		case sc.key == "" && len(list) < fresh:
			sc.missing(list, fmt.Sprintf("%d orders for %d answers", len(list), fresh), res)
		case foreign >= 0:
			res.addViolationIn(sc.faults, sc.ackedWithWrongRows(list, "an order of another user, "+sc.orders[foreign].SavedFor))
		case sc.rulesApply() && len(list) > 1:
			res.addViolationIn(sc.faults, sc.ackedWithSeveral(list, fmt.Sprintf("%d executions", len(list))))
		}
	}
	if sc.route.Evidence.Charge && ix.set.Charges != nil {
		res.countCheckedIn(sc.faults)
		switch n := len(sc.charges); {
		case n == 0 && len(sc.orders) == 0 && ix.readings.guessed[sc] != nil:
			res.askAboutGuess(ix.readings.guessed[sc])
		case n == 0:
			sc.missing(nil, "no charge in the provider's ledger", res)
		case n > 1 && sc.mustExecuteOnce() && !sc.off && !sc.expiring && !sc.erased:
			res.addViolationIn(sc.faults, sc.ackedWithSeveral(chargeExecutions(sc.charges), fmt.Sprintf("%d charges", n)))
		}
	}
	return late
}

// isJudgedBySituation says whether the requests under a key are judged by how they treat a situation.
func (ix *index) isJudgedBySituation(s contract.Situation, sc *scope) bool {
	return ix.contract.Unstated[s.Invariant()] == "" && sc.hasProbe(s)
}

// hasProbe says whether the requests under the key show how a situation is treated.
func (s *scope) hasProbe(of contract.Situation) bool {
	return slices.ContainsFunc(s.ops(), func(op *operation) bool { return slices.Contains([]string{of.First(), of.Probe()}, op.spellingName()) })
}

// work names what one execution is. Only rows that name their operation are known to be orders.
func (s *scope) work() string {
	if s.traced {
		return "order"
	}
	return "execution"
}

func (s *scope) rowName() string {
	if s.traced {
		return "order row"
	}
	return "row"
}

// missing reports an acknowledged request whose rows are not there, or not all of them.
func (s *scope) missing(list []execution, seen string, res *checked) {
	v := s.ackedWithWrongRows(list, seen)
	v.Harm = harmOfLoss(s.any(contract.AnswerFresh, contract.AnswerReplay, contract.AnswerDone), len(list) > 0 || len(s.orders) > 0)
	v.Called = len(list) == 0 && len(s.orders) > 0 // the rows are there, so the charge is missing
	v.Harms = nameOfLoss(v.Called)
	res.addLoss(s, v)
}

func (r *checked) addLoss(sc *scope, v violation) {
	r.addViolationIn(sc.faults, v)
	r.countPerFault(sc.faults, func(t *verdict.FaultCounts) { t.Missing++ })
}

// ackedWithSeveral is ackedWithWrongRows for doubled work.
func (s *scope) ackedWithSeveral(list []execution, seen string) violation {
	v := s.ackedWithWrongRows(list, seen)
	v.Harms = nameOfExecutions(exampleRows(list)[0])
	return v
}

// ackedWithWrongRows is the counterexample of an acknowledged request whose rows are not those of one execution.
func (s *scope) ackedWithWrongRows(list []execution, seen string) (v violation) {
	var want []string
	switch orders := s.route.Evidence.Orders; {
	case orders == 1:
		want = append(want, "1 "+s.rowName())
	case orders > 1:
		want = append(want, fmt.Sprintf("%d %ss", orders, s.rowName()))
	}
	if s.route.Evidence.Charge {
		want = append(want, "1 charge at the provider")
	}
	if len(s.route.Actions) > 0 {
		want = append(want, "1 audit row")
	}
	acked := s.any(contract.AnswerFresh, contract.AnswerReplay, contract.AnswerDone)
	v = s.violation(fmt.Sprintf("%s was %s, but the evidence shows %s.", s, acked.answered(), seen), acked)
	v.Rows, v.Expected, v.Seen = exampleRows(list), "exactly 1 execution: "+strings.Join(want, ", "), seen
	return v
}
