package invariant

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// repeatedCalls are the calls of the first kind that the key has made several times; nil for none.
func (s *scope) repeatedCalls() (several []execution) {
	for _, first := range s.calls {
		several = nil
		for _, c := range s.calls {
			if c.Kind == first.Kind {
				several = append(several, execution{op: c.Operation, rows: []source{{call: c}}})
			}
		}
		if len(several) > max(1, s.lives) {
			return several
		}
	}
	return nil
}

// countCalls judges the calls that do not show which request made them: there must not be more of a kind than requests that may have made one. If others of
// the kind show it, the rest belongs to requests from before the run.
func (ix *index) countCalls(res *checked) {
	made := map[string][]history.Row{}
	for _, c := range ix.calls {
		made[c.Kind] = append(made[c.Kind], callRow(c))
	}
	for _, kind := range slices.Sorted(maps.Keys(made)) {
		most := 0
		for _, sc := range ix.scopes {
			switch {
			case slices.ContainsFunc(sc.calls, func(c *evidence.Call) bool { return c.Kind == kind }):
				most += len(made[kind])
			case !sc.mustExecuteOnce() || sc.erased || sc.off || sc.expiring || sc.failedOpen():
				most += len(sc.attempts()) + len(sc.cut)
			case len(sc.attempts()) > 0:
				most += max(1, sc.lives)
			}
		}
		rows := made[kind]
		if len(rows) <= most || ix.asksAboutCall(res) {
			continue
		}
		res.addViolation(violation{
			Sentence: fmt.Sprintf("%s was carried out %d times, but only %d keys can have caused it: some of them did so twice. The calls do not show which.", kind, len(rows), most),
			Expected: fmt.Sprintf("at most %d calls", most), Seen: fmt.Sprintf("%d calls", len(rows)), Rows: rows[len(rows)-min(len(rows), maxRefs):],
		})
	}
}

func chargeExecutions(charges []*evidence.Charge) (list []execution) {
	for _, c := range charges {
		list = append(list, execution{op: c.Operation, rows: []source{{charge: c}}})
	}
	return list
}
