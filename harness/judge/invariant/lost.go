package invariant

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// loseOrders says whether an order of this scope was acknowledged in the time of the loss and is gone, and puts it on the list.
func (ix *index) loseOrders(s *scope) bool {
	if s.unsafe == 0 || s.route == nil || s.route.Evidence.Orders == 0 || ix.set.Orders == nil {
		return false
	}
	acked, list := s.ackedInLossWindow(), s.orderExecutions()
	partly := func(e execution) bool { return e.legs != s.route.Evidence.Orders } // no crash does that to a transaction
	if len(acked) == 0 || slices.ContainsFunc(list, partly) {
		return false
	}
	switch {
	case s.key == "": // a crash loses the end of what was committed, never the middle
		gone := max(0, min(s.count(contract.AnswerFresh)-len(list), len(acked)))
		acked = acked[len(acked)-gone:]
	case len(list) > 0 && s.hasOrderOf(acked):
		return false
	default:
		acked = acked[:1]
	}
	for _, a := range acked {
		ix.lost = append(ix.lost, verdict.Lost{
			Key: s.key, User: s.user, Endpoint: s.endpoint, Attempt: a.ref(), AckedNS: a.done, BeforeNS: max(0, ix.crash.strike-a.done),
			Again: s.key != "" && len(list) > 0,
		})
	}
	return len(acked) > 0
}

// ackedInLossWindow are the acknowledgements from the time of the loss, in the order of their end. There are none for a key that was acknowledged while
// everything was safe, or whose order is proven to be there.
func (s *scope) ackedInLossWindow() (list []*attempt) {
	for i := range s.attempts() {
		a := &s.attempts()[i]
		switch {
		case !a.acked() || a.answer() == contract.AnswerReplay && s.key == "":
		case a.unsafe:
			list = append(list, a)
		case s.key != "" && (a.safe || a.proven):
			return nil
		}
	}
	slices.SortStableFunc(list, func(a, b *attempt) int { return cmp.Compare(a.done, b.done) })
	return list
}

// hasOrderOf says whether the order that is there is the acknowledged one: the record or a later replay has the same answer. If neither has an answer, the
// order counts as the acknowledged one.
func (s *scope) hasOrderOf(acked []*attempt) bool {
	known := false
	same := func(body uint64) bool {
		known = true
		return slices.ContainsFunc(acked, func(a *attempt) bool { return a.body == body })
	}
	for _, r := range s.records {
		if r.Body != "" && same(bodyHash([]byte(r.Body))) {
			return true
		}
	}
	for i := range s.attempts() {
		if a := &s.attempts()[i]; a.acked() && !a.unsafe && same(a.body) {
			return true
		}
	}
	return !known
}

// losses is what the verdict says about a stated loss; nil if none is stated. The index keeps no bodies, so the history is read again for the names of the
// lost orders.
func (ix *index) losses(events iter.Seq2[history.Event, error]) *verdict.Losses {
	if !ix.limits.Loss.stated() {
		return nil
	}
	list := slices.Clone(ix.lost)
	slices.SortStableFunc(list, func(a, b verdict.Lost) int { return cmp.Compare(a.AckedNS, b.AckedNS) })
	l := &verdict.Losses{Stated: ix.limits.Loss.String(), Fault: ix.limits.Loss.Fault, Orders: list}
	if len(list) == 0 {
		return l
	}
	places := map[history.Ref]int{}
	for i, o := range list {
		places[o.Attempt] = i
	}
	for e := range events {
		if e.Attempt == nil {
			continue
		}
		if i, ok := places[history.Ref{Op: e.Attempt.Op, N: e.Attempt.N}]; ok {
			list[i].Order = orderNames(e.Attempt.Body)
		}
	}
	return l
}

// orderNames finds what an answer calls its order, or the orders of its legs; the beginning of an answer that names none.
func orderNames(body []byte) string {
	type named struct {
		OrderID json.RawMessage `json:"order_id"`
		ID      json.RawMessage `json:"id"`
	}
	var answer struct {
		named
		Legs []named `json:"legs"`
	}
	if json.Unmarshal(body, &answer) != nil {
		return shorten(string(body))
	}
	var names []string
	for _, n := range append([]named{answer.named}, answer.Legs...) {
		id := string(n.OrderID)
		if id == "" {
			id = string(n.ID)
		}
		if text, err := strconv.Unquote(id); err == nil {
			id = text
		}
		if id != "" {
			names = append(names, id)
		}
	}
	if len(names) == 0 {
		return shorten(string(body))
	}
	return strings.Join(names, ", ")
}
