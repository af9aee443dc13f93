package effect

import (
	"encoding/json"
	"maps"
	"net/netip"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file names the places whose meaning only an edit of the data can show, and holds what the edits have shown.

// Proof is what the service did after the test had edited a place.
type Proof struct {
	Place
	Shows Meaning `json:"shows"`
}

// Meaning is what a place is for.
type Meaning string

// The meanings. The first four are those of a Count that was moved far on.
const (
	RateLimit  Meaning = "rate-limit"   // the service told the client to wait
	Quota      Meaning = "quota"        // it refused the request for good
	MayBeQuota Meaning = "may-be-quota" // its answer says the one, and the time to live the other
	Granted    Meaning = "granted"      // the count is a time to live that limits nothing, so it is what the client gets

	OfAttempt      Meaning = "of-attempt"        // a duplicate wrote a Note again, and nothing else
	MayBeOfAttempt Meaning = "may-be-of-attempt" // it did, but an execution writes that note only after some work
)

func (m Meaning) isWork() bool    { return m == Quota || m == Granted }
func (m Meaning) mayBeWork() bool { return m.isWork() || m == MayBeQuota }

// meaningOf is "" for a place without a proof.
func (d Declared) meaningOf(p Place) Meaning {
	if at := slices.IndexFunc(d.Proofs, func(proof Proof) bool { return proof.Place == p }); at >= 0 {
		return d.Proofs[at].Shows
	}
	return ""
}

func (d Declared) mayHoldQuota(table string) bool {
	return slices.ContainsFunc(d.Proofs, func(p Proof) bool { return p.Table == table && p.Shows.mayBeWork() })
}

// reason is a sentence for a difference, with a space before it; "" for none.
func (m Meaning) reason() string {
	switch m {
	case Quota:
		return " When the test moved that count far on, the service refused a request for good. So it is a quota."
	case MayBeQuota:
		return " When the test moved that count far on, the service refused a request. So it may be a quota."
	}
	return ""
}

// Count is a number that expires, or a time to live, which requests move in one direction.
type Count struct {
	Place
	Rises bool
}

// Counts lists those that nothing has explained yet.
func (m *Model) Counts() (counts []Count) {
	if !m.controls.usable() {
		return nil
	}
	for _, a := range aspectsOf(slices.Concat(m.controls.fresh, m.controls.repetitions)...) {
		isKnown := m.declared.ignores(a.Place) || a.In(m.declared.Once) || m.declared.meaningOf(a.Place) != "" ||
			m.tables.namedSessions[a.Table] || m.rules.countsAttempts(a) || m.answers.keepsAnswers(a.Table)
		isCount := a.quantity == amount || a.quantity == shift && a.Column == KeyExpiry
		if isKnown || !isCount || !m.tables.expires[a.Table] || m.dependencies.followsRequest(a) {
			continue
		}
		for _, each := range []tallies{talliesOf(m.controls.fresh, a), talliesOf(m.controls.repetitions, a)} {
			isTime := a.Column != KeyExpiry && each.some(func(t *tally) bool { return t.timelike })
			if each.accumulates() && each.all((*tally).updated) && !isTime {
				counts = append(counts, Count{a.Place, each[0].net.Sign() > 0})
				break
			}
		}
	}
	return counts
}

// LastWrite finds the change that has left the value of a place in a window, and the path of that value in its row.
func (m *Model) LastWrite(w Window, p Place) (_ Change, path string, found bool) {
	for _, c := range slices.Backward(w.Changes) {
		if c.New == nil || m.names.table(c) != p.Table {
			continue
		}
		if p.Column == KeyExpiry { // a new key does not show it
			return c, KeyExpiry, true
		}
		for _, u := range delta.Of(c.Old, c.New) {
			if m.names.place(c.Store, p.Table, u.Path) == p {
				return c, u.Path.String(), true
			}
		}
	}
	return Change{}, "", false
}

// Note is a column of an older row that an execution commits by itself, such as the address of the last visit.
type Note struct {
	Place
	Earlier     json.RawMessage // its value before an execution
	IfRewritten Meaning
}

// Notes lists them if the data go back before each execution. A repetition that writes the same value changes nothing,
// so they look like work. With new keys, only the first execution would change them.
func (m *Model) Notes() (notes []Note) {
	if !m.controls.usable() || !m.declared.Rewound {
		return nil
	}
	w := m.controls.fresh[0]
	asked := slices.Collect(maps.Values(fieldsOf(w.Key, w.Path, w.Request)))
	isNamed := func(value string) bool { return slices.Contains(asked, value) || w.answer.mentions(value) }
	usual, followsWork := m.baseline.usualWork(), false
	for i, c := range w.kept {
		if c.Old == nil || c.New == nil || c.Store.HoldsKeys() || !isAlone(w.kept, i) {
			followsWork = true
			continue
		}
		for _, u := range delta.Of(c.Old, c.New) {
			p := m.names.place(c.Store, m.names.table(c), u.Path)
			note := Note{p, json.RawMessage(delta.At(c.Old, u.Path.Column).JSON()), OfAttempt}
			address, _ := netip.ParseAddr(u.New) // any other value is no loopback address
			switch {
			case u.Path.Inner != "", u.Difference() != nil, !slices.Contains(usual, p), p.In(m.declared.Once), m.declared.meaningOf(p) != "":
				continue
			case address.IsLoopback():
			case isNamed(u.New) || slices.ContainsFunc(wordsOf(c.Row), isNamed) || isNamed(c.Row):
				followsWork = true
				continue
			case followsWork:
				note.IfRewritten = MayBeOfAttempt
			}
			notes = append(notes, note)
		}
	}
	return notes
}

// isAlone reports whether no other change has the row or the transaction of one.
func isAlone(changes []Change, i int) bool {
	for n, c := range changes {
		if n != i && (c.Table == changes[i].Table && c.Row == changes[i].Row || transactionOf(changes, n) == transactionOf(changes, i)) {
			return false
		}
	}
	return true
}

// RewritesOnly reports whether a repetition has written a note again, while it has left out other work of an execution.
func (m *Model) RewritesOnly(repetition Window, note Place) bool {
	_, _, rewritten := m.LastWrite(repetition, note)
	isElsewhere := func(p Place) bool { return p.Table != note.Table }
	return rewritten && !slices.ContainsFunc(m.Work(repetition), isElsewhere) && slices.ContainsFunc(m.UsualWork(), isElsewhere)
}
