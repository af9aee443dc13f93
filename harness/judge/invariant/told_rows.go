package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Rows seldom hold the key, but an answer often has the id of its row. Two successes of one request with different ids
// are then two executions. The run itself shows which member of an answer is such an id:
//
//   - in each success that no outage has touched, it is the id of a new row of one table,
//   - no two keys get the same value, so it is no count,
//   - and the retry of some key gets its value again, so it names no attempt.

// toldMember is what the successes of one route have at one path.
type toldMember struct {
	tables   []string              // that have a new row for each value; empty if the member is no such id
	answers  int                   // that have the member
	values   map[string]*operation // the first that got each value
	repeated bool
	example  [2]string // a value, and its answer
}

// toldRoute has the members of the successes of one route.
type toldRoute map[delta.Path]*toldMember

// findToldRows gives keys without rows of their own the executions that their answers name. It reads the history and
// the changes again, so it does that only for routes where a key may need it.
func (ix *index) findToldRows(in Input) {
	if in.NewRows == nil || ix.set.Orders != nil || ix.set.Audits != nil {
		return
	}
	routes := map[string]toldRoute{}
	for _, sc := range ix.scopes {
		if sc.canTell() && routes[sc.endpoint] == nil && (sc.failedOpen() || sc.hasDifferentSuccesses()) {
			routes[sc.endpoint] = toldRoute{}
		}
	}
	if len(routes) == 0 {
		return
	}
	rows := in.NewRows()
	for e := range in.Events {
		if e.Attempt == nil || e.Attempt.Outcome != history.Returned {
			continue
		}
		op := ix.operation(e.Attempt.Op)
		if op != nil && routes[op.scope.endpoint] != nil && op.scope.canTell() &&
			contract.Success(ix.answers.read(received(op.scope.route.ID, e.Attempt)).Status) {
			routes[op.scope.endpoint].add(op, e.Attempt.Body, rows)
		}
	}
	for _, route := range routes {
		if member := route.id(); member != nil {
			member.assign(rows)
		}
	}
}

func (s *scope) canTell() bool { return s.mustExecuteOnce() && !s.varied && !s.expiring }

func (s *scope) hasDifferentSuccesses() bool {
	first := s.find((*attempt).acked)
	return first != nil && s.find(func(a *attempt) bool { return a.acked() && a.op.request == first.op.request && a.body != first.body }) != nil
}

func (r toldRoute) add(op *operation, body []byte, rows effect.NewRows) {
	for at, value := range delta.Flatten(body) {
		m := r[at]
		if m == nil {
			m = &toldMember{values: map[string]*operation{}}
			r[at] = m
		}
		if m.answers++; m.values == nil {
			continue
		}
		value = strings.Clone(value) // the reader of the history uses its buffer again
		if first, known := m.values[value]; known && first.scope != op.scope {
			m.values, m.tables = nil, nil
			continue
		} else if known {
			m.repeated = true
			continue
		}
		m.values[value] = op
		if op.scope.failedOpen() { // its row may be what is missing
			continue
		}
		tables := rows.Tables(value)
		if m.example[0] == "" {
			m.tables, m.example = tables, [2]string{value, string(body)}
		}
		if m.tables = slices.DeleteFunc(m.tables, func(table string) bool { return !slices.Contains(tables, table) }); len(m.tables) == 0 {
			m.values = nil
		}
	}
}

// id is the member that names the row of an execution; nil if there is none. Of several, it takes the one that most
// answers have.
func (r toldRoute) id() (best *toldMember) {
	for _, at := range slices.SortedFunc(maps.Keys(r), func(a, b delta.Path) int {
		return cmp.Or(cmp.Compare(len(a.String()), len(b.String())), cmp.Compare(a.String(), b.String()))
	}) {
		if m := r[at]; len(m.tables) > 0 && m.repeated && !at.Element && (best == nil || m.answers > best.answers) {
			best = m
		}
	}
	return best
}

// assign gives each key its executions, and notes the ids without a row.
func (m *toldMember) assign(rows effect.NewRows) {
	table := rows.Likeliest(m.tables, m.example[0], m.example[1])
	for _, id := range slices.SortedFunc(maps.Keys(m.values), func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }) {
		op := m.values[id]
		sc := op.scope
		if sc.told == nil {
			sc.told = &toldRows{request: op.request}
		}
		switch found, saved := rows.Row(table, id); {
		case op.request != sc.told.request: // other checks judge another request under the key
		case saved:
			shown := history.Row{Table: found.Table, In: found.Table, ID: id, Fields: found.Values}
			sc.told.executions = append(sc.told.executions, execution{op: op.id, id: id, rows: []source{{told: &shown}}})
		default:
			sc.told.missing = fmt.Sprintf("no row %s in %s", id, table)
		}
	}
}

// toldRows are what the successes of a key name.
type toldRows struct {
	request    uint64
	executions []execution
	missing    string // one of them that is not there; "" for none
}

func (s *scope) toldExecutions() []execution {
	if s.told == nil {
		return nil
	}
	return s.told.executions
}

// judgeFailedOpen looks for the work of a key that may have gone on without its key store. Totals cannot judge such a key,
// because each of its attempts may have been executed.
func (ix *index) judgeFailedOpen(sc *scope, res *checked) {
	switch {
	case sc.told != nil && sc.told.missing != "":
		sc.missing(nil, sc.told.missing, res)
	case sc.told == nil && ix.effects.Declared.NoEvidence && ix.set.Orders == nil &&
		sc.hasTier(contract.TierOpen) && sc.failedOpen() && sc.find((*attempt).acked) != nil:
		res.doubt = "no row or answer ties the work of " + sc.endpoint + " to its key, so work that is lost while its key store is away " +
			"cannot be seen. Write evidence.executions"
	}
}
