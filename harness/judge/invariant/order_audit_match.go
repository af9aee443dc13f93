package invariant

import "fmt"

// orderAuditMatch pairs the rows of one key by the execution's identity. If the server does not store one, the operation takes its place.
var orderAuditMatch = Invariant{
	ID:      "order-audit-match",
	Meaning: "Each order has exactly one audit row, and each audit row has its order",
	Unit:    "executions",
	Needs:   []EvidenceKind{NeedOrders, NeedAudits},
	judge: func(ix *index, res *checked) {
		for _, sc := range ix.scopes {
			if len(sc.orders) == 0 && (sc.route == nil || sc.route.Evidence.Orders == 0) {
				continue
			}
			if len(sc.orders) == 1 && len(sc.audits) == 1 && sc.business(sc.audits[0]) && sc.orders[0].Execution == sc.audits[0].Execution && sc.orders[0].Execution != "" {
				res.countChecked() // as a rule
				continue
			}
			type pair struct{ orders, audits []execution }
			pairs := map[string]*pair{}
			var ids []string // in the order of the rows
			pairOf := func(e execution) *pair {
				id := e.id
				if id == "" || id == "0" {
					id = "operation " + number(e.op)
				}
				if pairs[id] == nil {
					pairs[id] = &pair{}
					ids = append(ids, id)
				}
				return pairs[id]
			}
			for _, e := range sc.orderExecutions() {
				p := pairOf(e)
				p.orders = append(p.orders, e)
			}
			for _, a := range sc.audits {
				if sc.business(a) {
					e := auditExecution(a)
					p := pairOf(e)
					p.audits = append(p.audits, e)
				}
			}
			for _, id := range ids {
				res.countChecked()
				p := pairs[id]
				if len(p.orders) == len(p.audits) {
					continue
				}
				orders, audits := exampleRows(p.orders), exampleRows(p.audits)
				seen := fmt.Sprintf("%d executions in orders (%s), %d business audit rows (%s)", len(p.orders), listIDs(orders), len(p.audits), listIDs(audits))
				v := sc.violation(fmt.Sprintf("%s left %s.", sc, seen), sc.attemptsOf(append(p.orders, p.audits...))...)
				v.Rows, v.Expected, v.Seen = append(orders, audits...), "as many business audit rows as executions", seen
				res.addViolation(v)
			}
		}
	},
}
