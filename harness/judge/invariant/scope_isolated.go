package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

var scopeIsolated = Invariant{
	ID:      "scope-isolated",
	Meaning: "No user and no endpoint gets the answer of another",
	Unit:    "uses of a shared key",
	judge: func(ix *index, res *checked) {
		shared := ix.sharedKeys()
		for _, sc := range ix.scopes {
			if others := shared[sc.key]; len(others) > 1 && sc.mustExecuteOnce() && !sc.varied && len(sc.attempts()) > 0 && !sc.expiring {
				res.countChecked()
				sc.judgeShared(others, res)
			}
			for _, o := range sc.orders {
				op := ix.operation(o.Operation)
				if op == nil || op.scope == sc || op.scope.user == history.ServiceUser || op.scope.user == sc.user && op.scope.endpoint == sc.endpoint {
					continue
				}
				v := sc.violation(fmt.Sprintf("Order %s of user %d on %s was asked for by operation %d of user %d on %s.",
					o.ID, sc.user, sc.endpoint, op.id, op.scope.user, op.scope.endpoint), op.scope.firstOf(op))
				v.Rows, v.Expected, v.Seen = rowsOf(orderRow(o)), "the order of the user and endpoint that asked", "the order of another user or endpoint"
				res.addViolation(v)
			}
		}
	},
}

// sharedKeys are the used scopes of each key that has several.
func (ix *index) sharedKeys() map[string][]*scope {
	first, shared := make(map[string]*scope, len(ix.scopes)), map[string][]*scope{}
	for _, sc := range ix.scopes {
		if sc.key == "" || len(sc.attempts()) == 0 {
			continue
		}
		switch other := first[sc.key]; {
		case other == nil:
			first[sc.key] = sc
		case shared[sc.key] == nil:
			shared[sc.key] = []*scope{other, sc}
		default:
			shared[sc.key] = append(shared[sc.key], sc)
		}
	}
	return shared
}

// judgeShared looks for an answer that follows from a record which no request of this scope can have made.
func (s *scope) judgeShared(others []*scope, res *checked) {
	own := s.firstClaim()
	for i := range s.attempts() {
		a := &s.attempts()[i]
		if !a.recordSeen() || own != nil && own.sent <= a.done {
			continue
		}
		for _, other := range others {
			cause := other.firstClaim()
			if other.name == s.name || cause == nil || cause.sent > a.done {
				continue
			}
			v := s.violation(fmt.Sprintf("%s was answered %s, but only user %d on %s had used it before.",
				s, a.describe(), other.user, other.endpoint), cause, a)
			v.Expected, v.Seen = "an answer as for a fresh key", a.describe()
			res.addViolation(v)
			return
		}
	}
}
