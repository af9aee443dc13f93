package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// This file compares sums, for the transactions without an owner.

// pool has the operations of a form whose work may be among the transactions without an owner.
type pool struct {
	Expected
	owners  []Owner
	changes []Change
}

// stepOf names a step among those of all forms.
type stepOf struct {
	*form
	write
}

// shareOut gives each transaction that fits several forms to one that lacks such a step. A spare one goes to their route.
func (j *judging) shareOut() {
	least, most := map[stepOf]int{}, map[stepOf]int{} // transactions that are still due
	note := func(f *form, changes []Change, e Expected, times int) {
		for _, s := range f.steps {
			made := len(firstOfEachTransaction(changes, f.find(s, changes)))
			least[stepOf{f, s.write}] += times * (e.Least*s.transactions - made)
			most[stepOf{f, s.write}] += times * (e.Most*s.transactions - made)
		}
	}
	for _, s := range j.samples {
		note(s.form, s.changes, s.expected, s.count)
	}
	for _, f := range j.forms {
		note(f, j.leftOver[f], Expected{}, 1)
	}
	for _, one := range j.shared {
		isDue := func(due map[stepOf]int) int {
			return slices.IndexFunc(one.forms, func(f *form) bool {
				return slices.ContainsFunc(f.steps, func(s step) bool { return due[stepOf{f, s.write}] > 0 && f.find(s, one.tx) != nil })
			})
		}
		at := isDue(least)
		if at < 0 {
			at = isDue(most)
		}
		to := one.forms[max(0, at)]
		ofRoutes := slices.ContainsFunc(one.forms, func(f *form) bool { return f.ID != to.ID })
		if j.blurred = j.blurred || ofRoutes; at < 0 && ofRoutes {
			to = nil
		} else {
			note(to, one.tx, Expected{}, 1)
		}
		j.leftOver[to] = append(j.leftOver[to], one.tx...)
	}
}

// judgePool compares sums: the changes of a form that have no owner, with the operations that may have made them.
func (j *judging) judgePool(f *form) {
	if len(j.leftOver[f]) == 0 {
		return
	}
	shared, traffic := j.pools[f], j.model.facts.Traffic
	if shared == nil {
		shared = new(pool)
	}
	if shared.Again > 0 { // the answers point to doubled work, so failed operations excuse no row
		shared.Refused, shared.Denied = 0, 0
	}
	p := f.compare(traffic, append(shared.changes, j.leftOver[f]...), shared.Expected)
	slack := j.unknown + j.unclearBeside(f)
	executions, isRefused := p.isRefusedWork()
	_, surplus := p.surplus(shared.Most+shared.Denied+slack, true)
	_, lacks := p.lack()
	switch c := &j.out.Comparison; {
	case surplus != nil:
		j.convict(p, j.besideSettled(p, p.proven(true)))
	case isRefused && slack == 0 && len(p.countableWork()) > 0:
		p.result.Differences = nil
		p.addDeniedWork(p.countableWork(), executions-shared.Least)
		j.convict(p, p.result.Differences)
	case lacks && !j.blurred && len(j.leftOver[nil]) == 0 && slack == 0 && !slices.ContainsFunc(shared.owners, func(o Owner) bool { return j.unsure[o] }):
		j.convict(p, j.besideSettled(p, p.proven(false)))
	default:
		if p.countExecutions(); !p.isClean() {
			j.suspect(p, shared.owners...)
			return
		}
		j.accept(p, 1)
		masked := p.result.Masked
		c.Masked = Masked{c.Masked.Doubled || masked.Doubled, c.Masked.Lost || masked.Lost, c.Masked.Denied || masked.Denied}
		whole, _ := f.countExecutions(p.changes, false)
		c.AllExecuted = c.AllExecuted && whole >= shared.Least+shared.Unclear
	}
}

// besideSettled words the differences of a pool that lacks some operations of its form. Its figures would mislead.
func (j *judging) besideSettled(p *part, list []Difference) []Difference {
	all := 0
	for c, s := range j.samples {
		if s.form == p.form {
			all += c.Least * s.count
		}
	}
	for i, d := range list {
		seen, isNumber := new(big.Rat).SetString(d.Seen)
		expected, _ := new(big.Rat).SetString(d.Expected)
		if _, isStep := p.form.stepAt(d); !isNumber || expected == nil || !isStep {
			continue
		}
		a := aspect{Place: d.Place, quantity: added}
		if d.Sum {
			a.quantity = amount
		}
		settled := times(&p.controls.fresh[0].of(a).net, all-p.expected.Least)
		if settled.Sign() == 0 { // the figures of the pool are those of the whole route
			continue
		}
		found := mismatch{got: seen.Add(seen, settled), want: expected.Add(expected, settled)}
		list[i].Seen, list[i].Expected = show(found.got), show(found.want)
		if d.Sum {
			list[i].Sentence = fmt.Sprintf("%s changed by %s, but the answers account for %s.", d.Place, list[i].Seen, list[i].Expected)
		}
	}
	return list
}

// unclearBeside counts the operations of a route's other forms that have no final answer. Their key may have been sent
// with this form too.
func (j *judging) unclearBeside(f *form) (n int) {
	for c, s := range j.samples {
		if s.form != f && s.form.ID == f.ID {
			n += c.Unclear * s.count
		}
	}
	return n
}
