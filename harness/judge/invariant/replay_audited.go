package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var replayAudited = Invariant{
	ID:      "replay-audited",
	Meaning: "Each repeated answer has one row in the audit log",
	Unit:    "keys with replays",
	Needs:   []EvidenceKind{NeedReplays},
	Whole:   true,
	judge: func(ix *index, res *checked) {
		for _, sc := range ix.lives {
			if sc.key == "" || sc.off || sc.gone || (len(sc.replays) == 0 && sc.any(contract.AnswerReplay) == nil) {
				continue
			}
			res.countChecked()
			least, most := sc.expectedReplays()
			n := len(sc.replays)
			if n >= least && n <= most {
				ix.judgeReplayFields(sc, res)
				continue
			}
			want := fmt.Sprintf("%d", least)
			if most > least {
				want = fmt.Sprintf("%d to %d", least, most)
			}
			var replays []*attempt
			for i := range sc.attempts() {
				if a := &sc.attempts()[i]; a.answer() == contract.AnswerReplay {
					replays = append(replays, a)
				}
			}
			v := sc.violation(fmt.Sprintf("%s was replayed %s times by its answers and %d times by its audit rows.", sc, want, n), replays...)
			v.Expected, v.Seen = want+" replay audit rows", number(n)
			for _, i := range sc.replays[:min(n, maxRefs)] {
				row := ix.replays.At(int(i))
				v.Rows = append(v.Rows, auditRow(&row))
			}
			res.addViolation(v)
		}
	},
}

// expectedReplays are the least and the most replay audit rows that a key may have. A replay that the client saw has a row for certain; one whose answer
// was lost or turned into an error may have one, and so may one whose row a stated loss may have taken.
func (s *scope) expectedReplays() (least, most int) {
	for i := range s.attempts() {
		a := &s.attempts()[i]
		if a.unsafe {
			continue
		}
		if a.answer() == contract.AnswerReplay {
			least, most = least+1, most+1
		} else if a.open() {
			most++
		}
	}
	all := s
	if s.whole != nil { // a half does not have all unsafe attempts
		all = s.whole
	}
	for i := range all.attempts() {
		if a := &all.attempts()[i]; a.unsafe && (a.answer() == contract.AnswerReplay || a.open()) {
			most++
		}
	}
	if (s.disturbed || s.outage) && !s.hasTier(contract.TierClosed) {
		// On tier 2 a row may be missing while the store is out; and a request whose replay row was written, but not confirmed in time, went on as fresh.
		least, most = 0, most+s.count(contract.AnswerFresh)
	}
	return least, most
}

// judgeReplayFields compares the hash and the code of each row with those of the execution, as far as the server stores them. If a key has several records or
// executions, it is not known which was replayed; other invariants report that.
func (ix *index) judgeReplayFields(s *scope, res *checked) {
	if !s.rulesApply() || len(s.records) > 1 || len(s.auditExecutions()) > 1 {
		return
	}
	hash, code := "", 0
	if a := s.any(contract.AnswerFresh); a != nil {
		code = int(a.status)
	}
	for _, r := range s.records {
		hash, code = r.Hash, r.Code
	}
	for _, a := range s.audits {
		if s.business(a) && a.Hash != "" {
			hash = a.Hash
		}
	}
	for _, i := range s.replays {
		_, r := ix.replays.Common(int(i))
		if (hash == "" || r.Hash == "" || r.Hash == hash) && (code == 0 || r.Code == 0 || r.Code == code) {
			continue
		}
		row := ix.replays.At(int(i))
		v := s.violation(fmt.Sprintf("%s has a replay audit row %s that does not carry the original's hash and code.", s, row.ID))
		v.Rows = rowsOf(auditRow(&row))
		v.Expected, v.Seen = fmt.Sprintf("hash %s, code %d", hash, code), fmt.Sprintf("hash %s, code %d", r.Hash, r.Code)
		res.addViolation(v)
	}
}
