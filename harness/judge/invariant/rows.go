package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// maxRefs bounds the operations and the rows shown for one counterexample; sentences have the full counts.
const maxRefs = 8

func row(table, id string, pairs ...string) history.Row {
	r := history.Row{Table: table, ID: id, Fields: map[string]string{}}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" && pairs[i+1] != "0" {
			r.Fields[pairs[i]] = pairs[i+1]
		}
	}
	return r
}

func number[N int | int16 | int32 | int64](n N) string { return strconv.FormatInt(int64(n), 10) }

func orderRow(o *evidence.Order) history.Row {
	if o.Columns != nil { // the table of a service of its own
		r, columns := row("executions", o.ID), o.Columns
		if table := columns["table"]; table != "" && columns["key"] != "" && len(columns) == 3 { // see effect.Witness
			if r.In, columns = table, o.Values; columns == nil {
				columns = map[string]string{"id": o.ID, "key": o.Columns["key"]}
			}
		}
		for name, value := range columns {
			if value != "" {
				r.Fields[name] = shorten(value)
			}
		}
		return r
	}
	return row("orders", o.ID, "execution", o.Execution, "leg", number(o.Leg), "user", number(o.User), "endpoint", o.Endpoint,
		"key", o.Key, "operation", number(o.Operation), "symbol", o.Symbol, "side", o.Side, "quantity", number(o.Quantity),
		"amount_cents", number(o.AmountCents), "status", o.Status, "at", o.At)
}

func auditRow(a *evidence.Audit) history.Row {
	return row("audits", a.ID, "execution", a.Execution, "user", number(a.User), "endpoint", a.Endpoint, "key", a.Key,
		"operation", number(a.Operation), "action", a.Action, "hash", a.Hash, "code", number(a.Code), "at", a.At)
}

func recordRow(r *evidence.Record) history.Row {
	return row("records", r.ID, "key", r.Key, "user", number(r.User), "endpoint", r.Endpoint, "status", r.Status,
		"hash", r.Hash, "code", number(r.Code), "body", shorten(r.Body), "created_us", number(r.CreatedUS),
		"locked_us", number(r.LockedUS), "expires_us", number(r.ExpiresUS))
}

func callRow(c *evidence.Call) history.Row {
	return row("calls", c.ID, "call", c.Kind, "user", number(c.User), "key", c.Key, "operation", number(c.Operation), "at", c.At)
}

// shorten keeps a body short enough to stand in a sentence.
func shorten(s string) string {
	const most = 400
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + " …"
}

// String names a scope in a sentence: "Key 3f… of user 4 on POST /api/trading/orders".
func (s *scope) String() string {
	subject := "A request without a valid key"
	switch {
	case s.noKeys:
		subject = "One operation"
	case s.key != "":
		subject = "Key " + s.key
	}
	if !s.noUsers {
		subject += fmt.Sprintf(" of user %d", s.user)
	}
	return subject + " on " + s.endpoint
}

// violation starts a counterexample about this scope. It points at the attempts that show it, in the order of sending; nil is none. They show it when the
// last of them was answered, or was sent if it never was.
func (s *scope) violation(sentence string, shownBy ...*attempt) violation {
	for _, h := range s.holds {
		sentence += " " + h.String()
	}
	v := violation{Sentence: sentence, Key: s.key, User: s.user, Endpoint: s.endpoint}
	v.InTurn = len(s.faults) > 0 && s.isInTurn()
	shownBy = slices.DeleteFunc(slices.Clone(shownBy), func(a *attempt) bool { return a == nil })
	slices.SortStableFunc(shownBy, func(a, b *attempt) int { return cmp.Compare(a.sent, b.sent) })
	for _, a := range slices.Compact(shownBy) {
		if len(v.Ops) < maxRefs {
			v.Ops = append(v.Ops, a.ref())
		}
		if a.hasAnswer() {
			v.AtNS = max(v.AtNS, a.done)
		} else {
			v.AtNS = max(v.AtNS, a.sent)
		}
		if s := a.op.special; s != nil && s.differs != "" {
			v.Sentence += fmt.Sprintf(" After operation %d, %s.", s.after, s.differs)
		}
	}
	return v
}

// isInTurn reports whether each request had its answer, or had died with its server, before the next one was sent.
func (s *scope) isInTurn() bool {
	all := slices.SortedFunc(slices.Values(s.attempts()), func(a, b attempt) int { return cmp.Compare(a.sent, b.sent) })
	for i := 1; i < len(all); i++ {
		before := &all[i-1]
		hasKilled := func(w *window) bool { return w.affectedRequest(int(before.replica), before.done, before.done) }
		if !before.hasAnswer() && !slices.ContainsFunc(s.kills, hasKilled) || before.done > all[i].sent {
			return false
		}
	}
	return true
}

// attemptsOf are the attempts of the given operations; of a row without an operation, those that were acknowledged or not answered.
func (s *scope) attemptsOf(list []execution) (found []*attempt) {
	ids := map[int64]bool{}
	for _, e := range list {
		ids[e.op] = true
	}
	for i := range s.attempts() {
		a := &s.attempts()[i]
		if ids[a.op.id] || (ids[0] && (a.acked() || !a.hasAnswer())) {
			found = append(found, a)
		}
	}
	return found
}

// exampleRows are the rows of several executions, at most maxRefs.
func exampleRows(list []execution) (rows []history.Row) {
	for _, e := range list {
		rows = append(rows, e.rowsToShow()...)
	}
	return rows[:min(len(rows), maxRefs)]
}

// listIDs names rows in a sentence: "orders 17 and 18".
func listIDs(rows []history.Row) string {
	if len(rows) == 0 {
		return "no rows"
	}
	var ids []string
	for _, r := range rows {
		ids = append(ids, r.ID)
	}
	n, name, where := len(ids), rows[0].Table, ""
	if rows[0].In != "" {
		name, where = "rows", " of "+rows[0].In
	}
	if n == 1 {
		return strings.TrimSuffix(name, "s") + " " + ids[0] + where
	}
	return name + " " + strings.Join(ids[:n-1], ", ") + " and " + ids[n-1] + where
}

func rowsOf(rows ...history.Row) []history.Row { return rows }
