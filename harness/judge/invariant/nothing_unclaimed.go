package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var nothingUnclaimed = Invariant{
	ID:      "nothing-unclaimed",
	Meaning: "For each execution with a key, a record of this key exists",
	Unit:    "executed keys",
	Needs:   []EvidenceKind{NeedExecutions, NeedRecords},
	judge: func(ix *index, res *checked) {
		for _, sc := range ix.scopes {
			list, known := ix.executions(sc)
			if !known || len(list) == 0 || !sc.rulesApply() || !sc.hasTier(contract.TierClosed) || len(sc.attempts()) == 0 {
				continue
			}
			res.countChecked()
			if len(sc.records) == 0 {
				v := sc.violation(fmt.Sprintf("%s was executed (%s), but has no idempotency record.", sc, listIDs(exampleRows(list))),
					sc.attemptsOf(list)...)
				v.Rows, v.Expected, v.Seen = exampleRows(list), "a completed record", "none"
				res.addViolation(v)
			}
		}
	},
}
