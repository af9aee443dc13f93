package effect

import (
	"maps"
	"slices"
)

// beside is what a window writes outside the transactions of its executions.
type beside struct {
	transactions map[string]bool
	places       map[Place]bool
}

// besideExecutions finds it. A kind of transaction that occurs more often than there are operations belongs to none.
func (c *comparer) besideExecutions() *beside {
	if c.beside != nil {
		return c.beside
	}
	all := c.got.transactions()
	for i := range c.got.timers {
		delete(all, transactionOf(c.got.kept, i))
	}
	others := maps.Clone(all)
	for _, mark := range c.work.marksOfExecutions() {
		var marked []string
		for tx, writes := range all {
			lacks := func(kind write) bool { // the first row of a day stands for the update of that row
				return !writes[kind] && (kind.quantity != changed || !writes[write{Place{Table: kind.Table}, added}])
			}
			if !slices.ContainsFunc(mark, lacks) {
				marked = append(marked, tx)
			}
		}
		if len(marked) <= c.got.Done+c.got.Open {
			for _, tx := range marked {
				delete(others, tx)
			}
		}
	}
	c.beside = &beside{map[string]bool{}, map[Place]bool{}}
	for tx, writes := range others {
		c.beside.transactions[tx] = true
		for kind := range writes {
			c.beside.places[kind.Place] = true
		}
	}
	return c.beside
}

// isOfExecutions reports whether the window has written an aspect only together with executions. These are counted, so
// the aspect cannot have been written once too often.
func (c *comparer) isOfExecutions(a aspect) bool {
	if !c.tables.showsWrites[a.Table] {
		return false
	}
	for p := range c.besideExecutions().places {
		if p.Table == a.Table && (a.In([]string{p.String()}) || p.In([]string{a.String()})) {
			return false
		}
	}
	return true
}

// isBranchOfExecution reports whether an aspect that no control has was committed only together with executions. Some
// executions do more than others, such as the one that takes a customer to the next tier.
func (c *comparer) isBranchOfExecution(a aspect) bool {
	return !c.controlsOf(a).some((*tally).nonzero) && !a.In(c.declared.Once) && c.isOfExecutions(a)
}
