package invariant

import (
	"fmt"
	"net/http"
)

var erasure = Invariant{
	ID:      "erasure",
	Meaning: "After a user is erased, no key of this user is left",
	Unit:    "erased users",
	Needs:   []EvidenceKind{NeedRecords},
	Whole:   true,
	judge: func(ix *index, res *result) {
		res.skipped = "no user was erased"
		for range ix.erased {
			res.countChecked()
		}
		for _, sc := range ix.scopes {
			at, erased := ix.erased[sc.user]
			if !erased || len(sc.records) == 0 {
				continue
			}
			// A request after the erasure may have made a new record, unless it was refused because the session was gone.
			if sc.find(func(a *attempt) bool { return a.sent > at && a.status != http.StatusUnauthorized }) != nil {
				continue
			}
			v := sc.violation(fmt.Sprintf("%s still has record %s, after the erasure of its user.", sc, sc.records[0].ID), sc.firstClaim())
			v.Rows, v.Expected, v.Seen = rowsOf(recordRow(sc.records[0])), "no record", number(len(sc.records))
			res.addViolation(v)
		}
	},
}
