package invariant

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// keyCalls are the calls of one kind that show one key of a client, or that show none.
type keyCalls struct {
	rows    []history.Row // those that were carried out
	repeats int           // those that the other service took for one of them
}

// judgeSharedCalls looks for users who sent the same key, and each got an execution, while another service took their
// calls for one. That happens if a service passes the key on without the user.
func (ix *index) judgeSharedCalls(res *checked) {
	kinds := ix.callsByKindAndKey()
	if len(kinds) == 0 {
		return
	}
	groups := ix.executedByKey()
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		if unnamed, found := kinds[kind][""]; found && len(kinds[kind]) == 1 {
			judgeSharedByCount(kind, unnamed, groups, res)
		} else {
			judgeSharedByKey(kind, kinds[kind], groups, res)
		}
	}
}

// callsByKindAndKey includes the provider's charges, unless an endpoint promises one: then each key is checked for its own.
func (ix *index) callsByKindAndKey() map[string]map[string]keyCalls {
	kinds := map[string]map[string]keyCalls{}
	add := func(kind, key string, row history.Row, repeats int) {
		if kinds[kind] == nil {
			kinds[kind] = map[string]keyCalls{}
		}
		before := kinds[kind][key]
		kinds[kind][key] = keyCalls{append(before.rows, row), before.repeats + repeats}
	}
	for i, c := range ix.set.Calls {
		add(c.Kind, c.Key, callRow(&ix.set.Calls[i]), c.Repeats)
	}
	if !slices.ContainsFunc(ix.contract.Routes, func(r contract.Route) bool { return r.Evidence.Charge }) {
		for _, c := range ix.set.Charges {
			add("the charge at the provider", c.Key, exampleRows(chargeExecutions([]*evidence.Charge{&c}))[0], 0)
		}
	}
	return kinds
}

// executedByKey groups the acknowledged executions that differ only in their user.
func (ix *index) executedByKey() (groups [][]*scope) {
	places := map[name]int{}
	for _, sc := range ix.scopes {
		if sc.key == "" || len(sc.orders) == 0 || sc.find((*attempt).acked) == nil {
			continue
		}
		n := name{key: sc.key, endpoint: sc.endpoint}
		if _, found := places[n]; !found {
			places[n] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[n]] = append(groups[places[n]], sc)
	}
	return groups
}

// judgeSharedByKey takes the keys that nobody shares as controls: they show whether each execution for a user makes the call.
func judgeSharedByKey(kind string, calls map[string]keyCalls, groups [][]*scope, res *checked) {
	always := map[name]bool{} // by user and endpoint; absent without a control
	for _, group := range groups {
		if sc := group[0]; len(group) == 1 && !sc.hasProbe(contract.SimilarKey) { // a call may show either of two similar keys
			n := name{user: sc.user, endpoint: sc.endpoint}
			sofar, known := always[n]
			always[n] = (sofar || !known) && len(calls[sc.key].rows) > 0
		}
	}
	for _, group := range groups {
		made := calls[group[0].key]
		mayNotCall := func(sc *scope) bool {
			if does, known := always[name{user: sc.user, endpoint: sc.endpoint}]; known {
				return !does
			}
			return made.repeats == 0
		}
		if len(made.rows) == 0 || len(made.rows) >= len(group) || slices.ContainsFunc(group, mayNotCall) {
			continue
		}
		first, last := group[0], group[len(group)-1]
		sentence := fmt.Sprintf("%s was also sent by user %d. %d users got an execution, but %s was carried out for only %d of them.",
			last, first.user, len(group), kind, len(made.rows))
		v := last.violation(sentence, first.find((*attempt).acked), last.find((*attempt).acked))
		v.Rows, v.Expected, v.Seen = made.rows, fmt.Sprintf("%d calls", len(group)), fmt.Sprint(len(made.rows))
		res.addViolationIn(last.faults, v)
	}
}

// judgeSharedByCount is for calls that show no key of a client: there is one for each key, where each execution needs one.
func judgeSharedByCount(kind string, made keyCalls, groups [][]*scope, res *checked) {
	executions := 0
	for _, group := range groups {
		executions += len(group)
	}
	if missing := executions - len(groups); missing == 0 || len(made.rows) != len(groups) || made.repeats < missing {
		return
	}
	res.addViolation(violation{
		Sentence: fmt.Sprintf("Users shared keys, and got %d executions under %d keys. But %s was carried out only once for each key.",
			executions, len(groups), kind),
		Expected: fmt.Sprintf("%d calls", executions), Seen: fmt.Sprint(len(made.rows)), Rows: made.rows[:min(len(made.rows), maxRefs)],
	})
}
