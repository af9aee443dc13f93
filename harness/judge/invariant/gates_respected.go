package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

var gatesRespected = Invariant{
	ID:      "gates-respected",
	Meaning: "While new orders are switched off, nothing is executed",
	Unit:    "attempts at a closed gate",
	judge: func(ix *index, res *checked) {
		res.skipped = "no attempt lay inside a time when the gate was closed"
		for _, sc := range ix.scopes {
			if sc.route == nil || !sc.route.Gated {
				continue
			}
			inside := 0
			for i := range sc.attempts() {
				a := &sc.attempts()[i]
				if ix.flagPossible(flagGate, false, a.sent, a.done) {
					continue
				}
				inside++
				res.countChecked()
				if a.status/100 == 5 && ix.slow(a) {
					continue // a time limit ended it before the gate was asked
				}
				if a.hasAnswer() && a.answer() != contract.AnswerGated && a.answer() != contract.AnswerRejected {
					v := sc.violation(fmt.Sprintf("%s was answered %s to operation %d while the gate was closed.", sc, a.describe(), a.op.id), a)
					v.Expected, v.Seen = "503, the gate is closed", a.describe()
					res.addViolation(v)
				}
			}
			if inside == 0 || inside < len(sc.attempts()) {
				continue
			}
			if rows := sc.claimRows(); len(rows) > 0 {
				v := sc.violation(fmt.Sprintf("%s left %s, though it was only sent while the gate was closed.", sc, listIDs(rows)), &sc.attempts()[0])
				v.Rows, v.Expected, v.Seen = rows, "no execution and no claim", listIDs(rows)
				res.addViolation(v)
			}
		}
	},
}

// claimRows are the rows that only a claim or an execution leaves.
func (s *scope) claimRows() (rows []history.Row) {
	for _, o := range s.orders {
		rows = append(rows, orderRow(o))
	}
	for _, r := range s.records {
		rows = append(rows, recordRow(r))
	}
	return rows[:min(len(rows), maxRefs)]
}
