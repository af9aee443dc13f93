package invariant

import (
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// lifeTolerance is for servers that read the clock once more for expires_at.
const lifeTolerance = 2 * time.Second

var retention = Invariant{
	ID:      "retention",
	Meaning: "Keys are kept as long as promised, and 7 days at most",
	Unit:    "records",
	Needs:   []EvidenceKind{NeedRecords},
	judge: func(ix *index, res *checked) {
		maxTTL := ix.contract.MaxTTL
		tellsStale := slices.ContainsFunc(ix.contract.Answers, func(r contract.Rule) bool { return r.Answer == contract.AnswerStale })
		tellsStale = tellsStale && !ix.contract.StaleLooksFailed
		for _, sc := range ix.lives {
			if sc.gone {
				continue
			}
			for _, r := range sc.records {
				if r.CreatedUS == 0 || r.ExpiresUS == 0 || sc.route == nil {
					continue
				}
				res.countChecked()
				life, want := time.Duration(r.ExpiresUS-r.CreatedUS)*time.Microsecond, sc.route.TTL
				wrong := want > 0 && (life-want).Abs() > min(lifeTolerance, want/10)
				if wrong || maxTTL != 0 && life > maxTTL {
					v := sc.violation(fmt.Sprintf("%s has record %s, which lives %s.", sc, r.ID, life))
					v.Rows, v.Expected, v.Seen = rowsOf(recordRow(r)), fmt.Sprintf("%s, %s at most", want, maxTTL), life.String()
					res.addViolation(v)
				}
			}
			if len(sc.records) > 0 || !sc.rulesApply() {
				continue
			}
			// Only a record that stays can have given one of these answers. Records in flight and stale ones may have been retired since, and a stated loss may
			// have taken a record.
			shown := sc.find(func(a *attempt) bool {
				return !a.unsafe && (a.answer() == contract.AnswerReplay || a.answer() == contract.AnswerPreviousFailed && tellsStale)
			})
			if shown != nil {
				res.countChecked()
				v := sc.violation(fmt.Sprintf("%s had a record, which was removed before it expired.", sc), shown)
				v.Expected, v.Seen = "the record until it expires", "none"
				res.addViolation(v)
			}
		}
	},
}
