package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Controls is what the controls show by themselves: what repeated and refused requests change.
func (m *Model) Controls() Comparison {
	c := m.controls
	c.Differences, c.Uncompared, c.accounts = slices.Clone(c.Differences), slices.Clone(c.Uncompared), nil
	return c
}

// NeedsCare reports whether the controls accuse the service, or show what a late write or a job could have caused.
func (m *Model) NeedsCare() bool {
	uneven := func(a aspect) bool {
		fresh := talliesOf(m.fresh, a)
		return !m.exempt(a) && a.quantity == added && !fresh.constant()
	}
	rested := slices.ContainsFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Late })
	unsure := func(d Difference) bool {
		return d.Class == Effect || !d.Steady || len(m.repetitions) < 2 && !rested
	}
	unexplained := func(d Difference) bool { return d.Class == Ambiguous }
	return slices.ContainsFunc(m.controls.Differences, unsure) || slices.ContainsFunc(m.controls.Uncompared, unexplained) || slices.ContainsFunc(m.usual, uneven)
}

func (m *Model) usable() bool { return len(m.fresh) >= leastFresh && len(m.repetitions) > 0 }

func (m *Model) compareControls() Comparison {
	f := m.facts
	windows := slices.Concat(m.idle, m.late, m.fresh, m.repetitions, m.refusals, m.keyless, m.others, m.serial, m.varied, m.noWork, m.invalid,
		m.measureAll(f.Controls, WarmUp), m.measureAll(f.Controls, Handover), m.measureAll(f.Controls, Stopping))
	for _, w := range m.serial {
		windows = append(append(windows, w.optional), w.controls...)
	}
	for _, d := range m.deliveries {
		windows = append(windows, d[:]...)
	}
	c := m.differencesOfControls()
	m.addConnections(&c, windows)
	for _, p := range f.Open {
		if !f.Declared.ignores(p.Place) {
			c.leaveOpen(Difference{
				Place: p.Place, Class: Unproven, More: true, Main: m.isMain(p.Place), Sentence: p.Why, HarmlessIf: p.HarmlessIf,
			})
		}
	}
	m.rank(c.Differences, nil)
	m.book(&c, windows...)
	return c
}

func (m *Model) differencesOfControls() Comparison {
	f := m.facts
	c := Comparison{Declared: f.Declared, Missing: f.Missing, NotChecked: f.NotChecked}
	if n := len(f.Doubled); n > 0 {
		c.add(Difference{
			Class: Effect, During: Fresh, More: true, Expected: "1 execution", Seen: fmt.Sprintf("%d executions", n),
			Sentence: fmt.Sprintf("A %s was sent once, and executed %d times: rows %s.", m.words().Request, n, strings.Join(f.Doubled, ", ")),
		})
	}
	switch {
	case f.NoCapture != "":
		addLine(&c.NotChecked, "changes that the evidence does not show, because "+f.NoCapture)
		return c
	case len(f.Deliveries) > 0:
		m.compareDeliveries(&c)
		return c
	case !m.usable():
		if len(c.Missing) == 0 {
			addLine(&c.Missing, "the changes of single "+m.words().Requests+" were not recorded, so no effect could be compared")
		}
		return c
	}
	for _, a := range aspectsOf(m.repetitions...) {
		if d, found := m.repeatedChange(a); found && (d.Steady || !f.Declared.Shared) {
			if c.add(d); c.accounts[d.Place] != byPublishes { // a message that may be repeated must still arrive
				addLine(&m.repeated, a.String())
			}
		}
	}
	for _, a := range aspectsOf(m.refusals...) {
		if d, found := m.refusedChange(a); found && (d.Steady || !f.Declared.Shared) {
			c.add(d)
		}
	}
	m.addHashesOfReplays(&c)
	m.addEndless(&c)
	m.addBackground(&c)
	m.addRefunds(&c)
	m.addLate(&c)
	m.addRepeatedEdits(&c)
	if does := m.workInSession(); does != "" && len(c.Differences) == 0 {
		addLine(&c.Missing, "the request "+does)
		return c
	}
	if f.Declared.NoEvidence && len(c.Differences) == 0 && len(m.effects()) == 0 {
		why := "a " + m.words().Request + " changes nothing that Idemstorm can compare. Say under evidence where its executions can be counted"
		for _, table := range slices.Sorted(maps.Keys(m.answerStores)) {
			why += fmt.Sprintf(". If the row in %s is more than a stored answer, write once: [%[1]s]", table)
		}
		addLine(&c.Missing, why+m.aboutOverwrites())
	}
	if table := m.OnlyKeyIn(); table != "" {
		addLine(&c.NotChecked, fmt.Sprintf("the work itself: a %s changes nothing but its key in %s", m.words().Request, table))
	}
	return c
}

// aboutOverwrites names what each attempt replaces. No control tells a salted hash, which is the work, from a trace id
// beside work that is out of sight.
func (m *Model) aboutOverwrites() string {
	var places []string
	for _, a := range m.changesOfExecutions() {
		if m.ruleFor(a) == byOverwrite {
			addLine(&places, a.Place.String())
		}
	}
	if len(places) == 0 {
		return ""
	}
	return ". Each attempt only overwrites " + strings.Join(places, ", ") +
		" with a new value. If that is all its work, it needs no test: among several routes, name it under untested"
}

// OnlyKeyIn names the table in which an execution saves its key, if it is seen to do nothing else; otherwise "".
func (m *Model) OnlyKeyIn() string {
	isWork := func(a aspect) bool { return !m.holdsOnlyKeys(a.Table) }
	if seen := m.effects(); m.facts.Declared.NoEvidence && len(seen) > 0 && !slices.ContainsFunc(seen, isWork) {
		return seen[0].Table
	}
	return ""
}

// refusedChange classifies an aspect that refused requests have. New rows do not count: a refusal may be saved.
func (m *Model) refusedChange(a aspect) (d Difference, found bool) {
	refused := talliesOf(m.refusals, a)
	if len(refused) < 2 || !refused.accumulates() || !refused[0].existing {
		return d, false
	}
	if m.exempt(a) || a.In(m.repeated) || refused.shareRows() || a.quantity == became {
		return d, false
	}
	d = m.newDifference(a, Refusal, refused...)
	d.Example = m.changesAt(m.refusals[0], a.Place)
	d.More, d.Steady, d.Expected = true, refused.constant(), "no change by a refused request"
	if d.Seen = "changed another row of " + a.String(); d.Sum {
		d.Seen = fmt.Sprintf("changed %s by %s", a.Place, show(&refused[0].net))
	}
	if a.In(m.facts.Declared.Once) || d.Sum && !d.ByOne && (d.Steady || d.Usual) && m.isAmountOfWork(a) {
		d.Class = Effect
	}
	d.Sentence = fmt.Sprintf("Requests were refused, and each of them still %s.", d.Seen)
	return d, true
}

// SharedKeylessAnswer is the answer to a second request without a key, if it changed nothing although the first did
// the work of an execution. Any other change may come from elsewhere.
func (m *Model) SharedKeylessAnswer() string {
	usual := m.UsualWork()
	isUsual := func(p Place) bool { return slices.Contains(usual, p) }
	if len(m.keyless) < 2 || !slices.ContainsFunc(m.Work(*m.keyless[0].Window), isUsual) || !m.Quiet(*m.keyless[1].Window) {
		return ""
	}
	return fmt.Sprintf("with success, %.160s", strings.Join(strings.Fields(m.keyless[1].Answer), " "))
}
