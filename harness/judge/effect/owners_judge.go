package effect

import (
	"iter"
	"maps"
	"slices"
)

// Outcome is what the changes of a run show about each operation.
type Outcome struct {
	// Comparison stands in place of that of the totals, if the outcome is Decided. That is so if it proves a fault, or if
	// the controls explain each change.
	Comparison Comparison
	Decided    bool
	Works      map[Owner]*Work // of the operations that did not simply do as they were told
	Summed     map[Owner]bool  // their work has no marks, so only sums were compared
	Open       map[Owner]bool  // the controls do not explain their work
	suspects   []Difference
}

// LeftToTotals is what is not checked if an outcome proves a fault, and leaves other changes unexplained.
const LeftToTotals = "some other changes under load, because the run has failed already"

// Work is what one operation has done.
type Work struct {
	Place      Place        // that shows it best
	Executions []Execution  // if there are several, or the operation was denied
	Doubled    bool         // they are more than the answers permit
	Surplus    []Difference // all that they have doubled
	Lost       bool
	InPart     bool // some of its work is there
	MixUp      *MixUp
}

// Execution is one of the changes of an execution.
type Execution struct {
	Example
	Transaction string // "" if its store has none
	Store       Store
}

// class is all that the judgement of an operation depends on.
type class struct {
	Expected
	shape uint64
}

// sample is the judgement of a class.
type sample struct {
	*part
	owner       Owner
	count       int
	whole, most int // executions
}

// judging compares the operations of a run.
type judging struct {
	*sorting
	expect    func(Owner) Expected
	samples   map[class]*sample
	pools     map[*form]*pool
	unknown   int // executions that operations without a form may have had
	suspected []suspect
	leftSteps map[stepOf]bool // the results of isLeftOver
	blurred   bool            // some transactions fit several routes, so a loss cannot be placed
	open      bool
	proved    bool
	out       Outcome
}

// suspect is a part that the controls do not explain.
type suspect struct {
	*part
	owners []Owner
}

// Judge compares each of so many operations with the controls of its form. It reads the changes several times.
func (o *Owners) Judge(changes iter.Seq[Change], owners int, expect func(Owner) Expected) Outcome {
	j := &judging{sorting: o.sort(changes, owners), expect: expect, samples: map[class]*sample{}, pools: map[*form]*pool{}}
	j.leftSteps = map[stepOf]bool{}
	j.out = Outcome{Comparison: o.model.controlsOfRoutes(), Works: map[Owner]*Work{}, Summed: map[Owner]bool{}, Open: map[Owner]bool{}}
	c := &j.out.Comparison
	c.MayRekey, c.AllExecuted = o.model.MayRekey(*o.model.facts.Traffic), o.model.declared.NoEvidence
	j.proved, o.marks = len(c.Effects()) > 0, nil

	j.compareSamples(changes)
	j.shareOut()
	single := map[Owner][]Change{}
	for owner := range Owner(owners) {
		if s := j.samples[j.classOf(owner)]; s != nil && j.needsOwnLook(s) {
			single[owner] = nil
		}
	}
	j.collect(changes, single)
	for _, owner := range slices.Sorted(maps.Keys(single)) {
		j.judgeOne(owner, single[owner])
	}
	for _, s := range j.samples {
		if !j.needsOwnLook(s) {
			j.accept(s.part, s.count)
			c.AllExecuted = c.AllExecuted && (s.expected.Unclear == 0 || s.whole > 0)
		}
	}
	for _, f := range j.forms {
		j.judgePool(f)
		j.judgeStale(f, changes)
	}
	j.judgeRest()
	for owner, mixUp := range j.mixUps {
		j.workOf(owner).MixUp, j.proved = &mixUp, true
	}
	if j.proved && j.open {
		addLine(&c.NotChecked, LeftToTotals)
	}
	j.out.Decided = j.proved || !j.open
	return j.out
}

func (j *judging) classOf(owner Owner) class {
	c := class{j.expect(owner), j.shapes[owner]}
	if c.Form != 0 && j.forms[c.Form-1].hasAmountsOfItsOwn() {
		c.shape = uint64(owner)
	}
	return c
}

// hasAmountsOfItsOwn reports whether a step differs between operations. A shape does not show what it follows from.
func (f *form) hasAmountsOfItsOwn() bool {
	return slices.ContainsFunc(f.steps, func(s step) bool {
		return s.quantity == changed && !talliesOf(f.model.controls.fresh, aspect{Place: s.Place, quantity: amount}).constant()
	})
}

func (j *judging) compareSamples(changes iter.Seq[Change]) {
	firsts := map[Owner][]Change{}
	for owner := range Owner(len(j.shapes)) {
		c := j.classOf(owner)
		if j.out.Comparison.Operations += c.Least; c.Form == 0 {
			j.unknown += c.Most
			if c.Most > 0 || c.shape != 0 {
				j.out.Open[owner], j.open = true, true
			}
			continue
		}
		if j.samples[c] == nil {
			j.samples[c], firsts[owner] = &sample{owner: owner}, nil
		}
		j.samples[c].count++
	}
	j.collect(changes, firsts)
	for c, s := range j.samples {
		f, own := j.forms[c.Form-1], firsts[s.owner]
		s.part = f.compare(j.model.facts.Traffic, own, c.Expected)
		s.whole, s.most = f.countExecutions(own, false)
	}
}

// needsOwnLook is false for a class whose operations have each done as they were told.
func (j *judging) needsOwnLook(s *sample) bool {
	mayOwnMore := s.whole < max(1, s.expected.Most) && len(j.leftOver[s.form]) > 0
	return !s.isClean() || s.most > min(1, s.expected.Most) || mayOwnMore
}

// accept accounts for the changes of a part, which stands for so many.
func (j *judging) accept(p *part, times int) {
	c := &j.out.Comparison
	entries := slices.Clone(p.result.Ledger)
	for i := range entries {
		entries[i].Changes *= times
	}
	c.Ledger = c.Ledger.Add(entries...)
	for _, line := range p.result.NotChecked {
		addLine(&c.NotChecked, line)
	}
	for _, line := range p.result.Assumed {
		addLine(&c.Assumed, line)
	}
}

// convict adds the differences that prove a fault.
func (j *judging) convict(p *part, proofs []Difference, owners ...Owner) {
	j.proved = true
	for _, d := range proofs {
		d = p.locate(d, owners)
		j.out.Comparison.add(d)
	}
	for _, e := range p.result.Ledger {
		if slices.ContainsFunc(proofs, func(d Difference) bool { return d.Place.String() == e.Place }) {
			j.out.Comparison.Ledger = j.out.Comparison.Ledger.Add(e)
		}
	}
}

// suspect leaves a part to the totals.
func (j *judging) suspect(p *part, owners ...Owner) {
	j.open, j.suspected = true, append(j.suspected, suspect{p, owners})
	for _, owner := range owners {
		j.out.Open[owner] = true
	}
	for _, d := range p.result.Differences {
		if !slices.ContainsFunc(j.out.suspects, d.isLike) {
			j.out.suspects = append(j.out.suspects, p.locate(d, owners))
		}
	}
}

func (p *part) locate(d Difference, owners []Owner) Difference {
	if d.Route = p.form.Scope; len(owners) == 1 {
		d.Operation = &owners[0]
	}
	return d
}

func (d Difference) isLike(other Difference) bool {
	return d.Place == other.Place && d.More == other.More
}

// Locate names the route and the operation of each difference of the totals, if a part of the run has shown it too.
func (o Outcome) Locate(totals Comparison) Comparison {
	for i, d := range totals.Differences {
		if at := slices.IndexFunc(o.suspects, d.isLike); at >= 0 && d.During == Tested {
			totals.Differences[i].Route, totals.Differences[i].Operation = o.suspects[at].Route, o.suspects[at].Operation
		}
	}
	return totals
}

func (j *judging) workOf(owner Owner) *Work {
	if j.out.Works[owner] == nil {
		j.out.Works[owner] = new(Work)
	}
	return j.out.Works[owner]
}

func (j *judging) noteExecutions(owner Owner, p *part, s step, each []Change) *Work {
	w := j.workOf(owner)
	w.Place = s.Place
	for _, c := range each {
		w.Executions = append(w.Executions, Execution{p.names.exampleOf(c), c.Tx, c.Store})
	}
	return w
}

func (j *judging) judgeOne(owner Owner, changes []Change) {
	s := j.samples[j.classOf(owner)]
	f, e, traffic := s.form, s.expected, j.model.facts.Traffic
	p := s.part // the same, but for its rows
	if s.most > 1 {
		once := f.compare(traffic, changes, Expected{Least: 1, Most: 1, FailedOpen: true})
		if at, each := once.surplus(1, false); each != nil {
			w := j.noteExecutions(owner, once, at, each)
			if w.Doubled = len(each) > max(1, e.Most); w.Doubled {
				w.Surplus = once.proven(true)
				j.convict(once, w.Surplus, owner)
				return
			}
		}
	}
	if e.Denied > 0 && s.whole > 0 {
		p = f.compare(traffic, changes, e)
		if _, is := p.isRefusedWork(); is {
			at := f.steps[slices.IndexFunc(f.steps, func(s step) bool { return s.main })]
			j.noteExecutions(owner, p, at, f.executionsOf(at, changes, true))
			j.convict(p, nil)
			return
		}
	}
	if at, lacks := p.lack(); lacks && !j.unsure[owner] && !j.isLeftOver(f, at) {
		w := j.workOf(owner)
		w.Place, w.Lost, w.InPart = at.Place, true, s.most > 0
		j.convict(p, p.proven(false), owner)
		return
	}
	switch {
	case len(j.leftOver[f]) > 0 && (!s.isClean() || s.whole < max(1, e.Most)):
		if j.pools[f] == nil {
			j.pools[f] = new(pool)
		}
		shared := j.pools[f]
		shared.Expected, shared.owners, shared.changes = shared.add(e), append(shared.owners, owner), append(shared.changes, changes...)
		j.out.Summed[owner] = s.whole == 0
	case s.isClean() && s.most <= e.Most:
		j.accept(p, 1)
		j.out.Comparison.AllExecuted = j.out.Comparison.AllExecuted && (e.Unclear == 0 || s.whole > 0)
	default:
		own := *p
		own.changes = changes
		j.suspect(&own, owner)
	}
}

// isLeftOver reports whether a change without an owner makes a step.
func (j *judging) isLeftOver(f *form, s step) bool {
	at := stepOf{f, s.write}
	if _, known := j.leftSteps[at]; !known {
		j.leftSteps[at] = slices.ContainsFunc(slices.Collect(maps.Values(j.leftOver)), func(changes []Change) bool { return f.find(s, changes) != nil })
	}
	return j.leftSteps[at]
}

// judgeRest accounts for the transactions that belong to no form.
func (j *judging) judgeRest() {
	for _, kind := range j.strays {
		if kind.quiet != nil {
			j.accept(kind.quiet, kind.count)
		}
	}
	if rest := j.leftOver[nil]; len(rest) > 0 {
		p := j.forms[0].compare(j.model.facts.Traffic, rest, Expected{})
		j.accept(p, 1)
		j.open = j.open || !p.isClean() || !j.forms[0].Main
	}
}
