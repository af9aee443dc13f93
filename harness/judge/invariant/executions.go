package invariant

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// execution is one committed run of a business action, as rows show it.
type execution struct {
	op   int64  // 0 when the rows do not say
	id   string // its identity; "" when the rows have none
	at   string
	legs int
	rows []source
}

// source is what shows an execution in the evidence: one of the six. It is written out only for a counterexample.
type source struct {
	order  *evidence.Order
	audit  *evidence.Audit
	charge *evidence.Charge
	call   *evidence.Call
	named  *evidence.Execution // in another source than the first, whose name is in
	in     string
	owned  *history.Row // a captured change
}

func (s source) row() history.Row {
	switch {
	case s.order != nil:
		return orderRow(s.order)
	case s.audit != nil:
		return auditRow(s.audit)
	case s.call != nil:
		return callRow(s.call)
	case s.owned != nil:
		return *s.owned
	case s.named != nil:
		r := row("evidence."+s.in, s.named.ID)
		for name, value := range s.named.Columns {
			r.Fields[name] = shorten(value)
		}
		return r
	}
	c := s.charge
	return row("charges", c.ID, "key", c.Key, "user", number(c.User), "amount_cents", number(c.AmountCents), "operation", number(c.Operation))
}

// rowsToShow are the rows behind an execution.
func (e execution) rowsToShow() (rows []history.Row) {
	for _, s := range e.rows {
		rows = append(rows, s.row())
	}
	return rows
}

// orderExecutions groups a scope's order rows into executions. Legs of one execution share its identity; the same leg twice under
// one identity is two executions.
func (s *scope) orderExecutions() []execution {
	of := func(o *evidence.Order) execution {
		return execution{op: o.Operation, id: o.Execution, at: o.At, legs: 1, rows: []source{{order: o}}}
	}
	if len(s.orders) == 1 { // as a rule
		return []execution{of(s.orders[0])}
	}
	legs := 1
	if s.route != nil {
		legs = max(1, s.route.Evidence.Orders)
	}
	type slot struct {
		execution string
		op        int64
		round     int
	}
	seen := map[slot]int{}
	used := map[slot]map[int]int{}
	var list []execution
	for _, o := range s.orders {
		at := slot{execution: o.Execution, op: o.Operation}
		if used[at] == nil {
			used[at] = map[int]int{}
		}
		round := used[at][o.Leg]
		used[at][o.Leg]++
		if o.Leg == 0 { // legs without numbers are counted in the order of the rows
			round /= legs
		}
		at.round = round
		if i, ok := seen[at]; ok {
			list[i].legs++
			list[i].rows = append(list[i].rows, source{order: o})
			continue
		}
		seen[at] = len(list)
		list = append(list, of(o))
	}
	return list
}

// auditExecutions are a scope's business audit rows, of the actions that the route names, by execution. Two rows of one execution
// count once here: order-audit-match counts rows.
func (s *scope) auditExecutions() []execution {
	var seen map[string]int // of several rows
	if len(s.audits) > 1 {
		seen = map[string]int{}
	}
	var list []execution
	for _, a := range s.audits {
		if !s.business(a) {
			continue
		}
		if i, ok := seen[a.Execution]; ok && a.Execution != "" {
			list[i].rows = append(list[i].rows, source{audit: a})
			continue
		}
		if seen != nil {
			seen[a.Execution] = len(list)
		}
		list = append(list, auditExecution(a))
	}
	return list
}

func auditExecution(a *evidence.Audit) execution {
	return execution{op: a.Operation, id: a.Execution, at: a.At, rows: []source{{audit: a}}}
}

// business says whether an audit row stands for an execution of the route's action.
func (s *scope) business(a *evidence.Audit) bool {
	return s.route == nil || len(s.route.Actions) == 0 || slices.Contains(s.route.Actions, a.Action)
}

// executions is what the rows say was executed: orders where the route writes them, audit rows otherwise. known is false when
// no query reads them.
func (ix *index) executions(s *scope) (list []execution, known bool) {
	switch {
	case s.route == nil, s.gone:
		return nil, false
	case s.route.Evidence.Orders > 0 && ix.set.Orders != nil:
		return s.orderExecutions(), true
	case ix.set.Audits != nil:
		return s.auditExecutions(), true
	}
	return nil, false
}

// withinOneLifetime returns the executions of the first life of a record that has several, or else of the last life. An execution a whole TTL after the first
// of a life begins a new one: an expired key may run again.
func withinOneLifetime(list []execution, ttl, margin time.Duration) []execution {
	if len(list) < 2 {
		return list
	}
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(a, b execution) int { return parseTime(a.at).Compare(parseTime(b.at)) })
	life := list[:1]
	for _, e := range list[1:] {
		began := parseTime(life[0].at)
		if ttl > 0 && !began.IsZero() && parseTime(e.at).Sub(began) >= ttl-margin {
			if len(life) > 1 {
				return life
			}
			life = nil
		}
		life = append(life[:len(life):len(life)], e)
	}
	return life
}

// parseTime reads a row's time; the zero time when it has none.
func parseTime(at string) time.Time {
	t, err := time.Parse(time.RFC3339Nano, at)
	if err != nil {
		return time.Time{}
	}
	return t
}
