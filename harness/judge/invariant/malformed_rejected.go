package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var malformedRejected = Invariant{
	ID:      "malformed-rejected",
	Meaning: "Malformed keys and incomplete requests are refused, and nothing is executed",
	Unit:    "operations with a malformed key and keys with a cut request",
	judge: func(ix *index, res *checked) {
		records := map[string]*evidence.Record{}
		for i := range ix.set.Records {
			records[ix.set.Records[i].Key] = &ix.set.Records[i]
		}
		for _, sc := range ix.scopes {
			if a := sc.any(contract.AnswerMalformed); a != nil && sc.key != "" {
				v := sc.violation(fmt.Sprintf("%s is well-formed, and operation %d was refused as malformed.", sc, a.op.id), a)
				v.Expected, v.Seen = "the key is accepted", a.describe()
				res.addViolation(v)
			}
			if len(sc.ops()) == 1 && sc.ops()[0].malformed && len(sc.attempts()) > 0 && sc.route != nil && sc.route.Tier != contract.TierNone && !sc.off {
				res.countChecked()
				sc.judgeMalformed(records, res)
			}
			if len(sc.cut) > 0 && sc.key != "" {
				res.countChecked()
				sc.judgeCut(res)
			}
		}
	},
}

func (s *scope) judgeMalformed(records map[string]*evidence.Record, res *checked) {
	op := s.ops()[0]
	sent := fmt.Sprintf("Operation %d of user %d on %s, with the malformed key %q,", op.id, s.user, s.endpoint, strings.Join(s.spelled, `", "`))
	if rows := s.claimRows(); len(rows) > 0 {
		v := s.violation(fmt.Sprintf("%s left %s.", sent, listIDs(rows)), &s.attempts()[0])
		v.Rows, v.Expected, v.Seen = rows, "nothing executed", listIDs(rows)
		res.addViolation(v)
	}
	for _, key := range s.spelled {
		if r := records[key]; r != nil && key != "" && len(s.spelled) == 1 {
			v := s.violation(fmt.Sprintf("%s left record %s.", sent, r.ID), &s.attempts()[0])
			v.Rows, v.Expected, v.Seen = rowsOf(recordRow(r)), "no record", "1"
			res.addViolation(v)
		}
	}
	accepted := s.find(func(a *attempt) bool {
		switch a.answer() {
		case contract.AnswerMalformed, contract.AnswerGated: // a gate comes before the key, as authentication does
			return false
		}
		return a.hasAnswer() && !(s.user == 0 && a.status == 401) && !(s.disturbed && a.status >= 500)
	})
	if accepted != nil {
		v := s.violation(fmt.Sprintf("%s was answered %s.", sent, accepted.describe()), accepted)
		v.Expected, v.Seen = "400, the key is malformed", accepted.describe()
		res.addViolation(v)
	}
}

// judgeCut expects nothing of requests that were never sent whole. If no whole request of the key can have taken it, every order, record and answer that
// shows a record comes from a part of a request.
func (s *scope) judgeCut(res *checked) {
	if s.firstClaim() != nil {
		return
	}
	rows := s.claimRows()
	for _, e := range slices.Concat(s.auditExecutions(), chargeExecutions(s.charges)) {
		rows = append(rows, e.rowsToShow()...)
	}
	answered := s.find(func(a *attempt) bool { return a.hasAnswer() && a.recordSeen() })
	if len(rows) == 0 && answered == nil {
		return
	}
	cut := &s.cut[0]
	v := s.violation(fmt.Sprintf("%s was used by operation %d, although only the first %d bytes of its request were sent.", s, cut.op.id, cut.bytes), cut, answered)
	v.Rows, v.Expected, v.Seen = rows[:min(len(rows), maxRefs)], "no record, nothing executed", listIDs(rows)
	if answered != nil {
		v.Seen += ", and the answer " + answered.describe()
	}
	res.addViolation(v)
}
