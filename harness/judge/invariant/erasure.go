package invariant

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var erasure = Invariant{
	ID:      "erasure",
	Meaning: "After a user is erased, no key of this user is left",
	Unit:    "erased users",
	Needs:   []EvidenceKind{NeedRecords},
	Whole:   true,
	judge: func(ix *index, res *checked) {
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
		missed := ix.racesErasure && len(ix.erased) > 0 && !slices.ContainsFunc(ix.scopes, ix.metErasure)
		if missed && res.count == 0 {
			res.doubt = "no request of an erased user was still in progress when the erasure had ended. Run it on a less busy machine, or use: idemstorm explore --case erase"
		}
	},
}

// RaceErasure states that users are to be erased while their requests are in progress. A run in which the two have
// missed each other is then inconclusive.
func RaceErasure(in *Input) { in.racesErasure = true }

// metErasure says whether a request under the key was let in, and was still in progress when its user had been erased.
func (ix *index) metErasure(sc *scope) bool {
	at, erased := ix.erased[sc.user]
	inProgress := func(a *attempt) bool {
		return a.sent < at && at < a.done && a.hasAnswer() && a.mayClaim() &&
			a.status != http.StatusUnauthorized && a.answer() != contract.AnswerStoreDown
	}
	return erased && sc.find(inProgress) != nil
}
