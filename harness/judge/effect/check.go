package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// controlCheck judges the controls themselves: what repeated and refused requests change, and what the service writes
// without a request. It fills the baseline. differencesOfControls lists its rules, which are in the files check_*.go.
type controlCheck struct {
	*knowledge
	baseline   *baseline
	describer  *describer
	bookkeeper *bookkeeper
}

func (cc *controlCheck) compareControls() Comparison {
	f := cc.facts
	windows := slices.Concat(cc.controls.all(), cc.meter.measureAll(f.Controls, WarmUp),
		cc.meter.measureAll(f.Controls, Handover), cc.meter.measureAll(f.Controls, Stopping), cc.controls.nested())
	c := cc.differencesOfControls()
	cc.addConnections(&c, windows)
	for _, p := range f.Open {
		if !f.Declared.ignores(p.Place) {
			c.leaveOpen(Difference{
				Place: p.Place, Class: Unproven, More: true, Main: cc.work.isMain(p.Place), Sentence: p.Why, HarmlessIf: p.HarmlessIf,
			})
		}
	}
	cc.describer.rank(c.Differences, nil)
	cc.bookkeeper.book(&c, windows...)
	return c
}

func (cc *controlCheck) differencesOfControls() Comparison {
	f := cc.facts
	c := Comparison{Declared: f.Declared, Missing: f.Missing, NotChecked: f.NotChecked}
	if n := len(f.Doubled); n > 0 {
		c.add(Difference{
			Class: Effect, During: Fresh, More: true, Expected: "1 execution", Seen: fmt.Sprintf("%d executions", n),
			Sentence: fmt.Sprintf("A %s was sent once, and executed %d times: rows %s.", cc.declared.Words().Request, n,
				strings.Join(f.Doubled, ", ")),
		})
	}
	switch {
	case f.NoCapture != "":
		addLine(&c.NotChecked, "changes that the evidence does not show, because "+f.NoCapture)
		return c
	case len(f.Deliveries) > 0:
		cc.compareDeliveries(&c)
		return c
	case !cc.controls.usable():
		if len(c.Missing) == 0 {
			addLine(&c.Missing, "the changes of single "+cc.declared.Words().Requests+" were not recorded, so no effect could be compared")
		}
		return c
	}
	for _, a := range aspectsOf(cc.controls.repetitions...) {
		if d, found := cc.repeatedChange(a); found && (d.Steady || !f.Declared.Shared) {
			if c.add(d); c.accounts[d.Place] != byPublishes { // a message that may be repeated must still arrive
				addLine(&cc.baseline.repeated, a.String())
			}
		}
	}
	for _, a := range aspectsOf(cc.controls.refusals...) {
		if d, found := cc.refusedChange(a); found && (d.Steady || !f.Declared.Shared) {
			c.add(d)
		}
	}
	cc.addHashesOfReplays(&c)
	cc.addEndless(&c)
	cc.addBackground(&c)
	cc.addRefunds(&c)
	cc.addLate(&c)
	cc.addRepeatedEdits(&c)
	if does := cc.work.workInSession(); does != "" && len(c.Differences) == 0 {
		addLine(&c.Missing, "the request "+does)
		return c
	}
	if f.Declared.NoEvidence && len(c.Differences) == 0 && len(cc.work.effects()) == 0 {
		why := "a " + cc.declared.Words().Request +
			" changes nothing that Idemstorm can compare. Say under evidence where its executions can be counted"
		for _, table := range slices.Sorted(maps.Keys(cc.answers.answerStores)) {
			why += fmt.Sprintf(". If the row in %s is more than a stored answer, write once: [%[1]s]", table)
		}
		addLine(&c.Missing, why+cc.aboutOverwrites())
	}
	if table := cc.work.onlyKeyIn(); table != "" {
		addLine(&c.NotChecked, fmt.Sprintf("the work itself: a %s changes nothing but its key in %s", cc.declared.Words().Request, table))
	}
	return c
}

// aboutOverwrites names what each attempt replaces. No control tells a salted hash, which is the work, from a trace id
// beside work that is out of sight.
func (cc *controlCheck) aboutOverwrites() string {
	var places []string
	for _, a := range cc.controls.changesOfExecutions() {
		if cc.rules.ruleFor(a) == byOverwrite {
			addLine(&places, a.Place.String())
		}
	}
	if len(places) == 0 {
		return ""
	}
	return ". Each attempt only overwrites " + strings.Join(places, ", ") +
		" with a new value. If that is all its work, it needs no test: among several routes, name it under untested"
}

// refusedChange classifies an aspect that refused requests have. New rows do not count: a refusal may be saved.
func (cc *controlCheck) refusedChange(a aspect) (d Difference, found bool) {
	refused := talliesOf(cc.controls.refusals, a)
	if len(refused) < 2 || !refused.accumulates() || !refused[0].existing {
		return d, false
	}
	if cc.rules.exempt(a) || a.In(cc.baseline.repeated) || refused.shareRows() || a.quantity == became {
		return d, false
	}
	d = cc.describer.newDifference(a, Refusal, refused...)
	d.Example = cc.controls.refusals[0].changesAt(a.Place)
	d.More, d.Steady, d.Expected = true, refused.constant(), "no change by a refused request"
	if d.Seen = "changed another row of " + a.String(); d.Sum {
		d.Seen = fmt.Sprintf("changed %s by %s", a.Place, show(&refused[0].net))
	}
	if a.In(cc.declared.Once) || d.Sum && !d.ByOne && (d.Steady || d.Usual) && cc.dependencies.isAmountOfWork(a) {
		d.Class = Effect
	}
	d.Sentence = fmt.Sprintf("Requests were refused, and each of them still %s.", d.Seen)
	return d, true
}
