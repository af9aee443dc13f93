package model

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// A violation is saved with a headline, a sentence, and what was expected and found. Each of them can stand alone, so
// they overlap. This file chooses what follows the title of a finding.

// Told is what a finding says beside its title. Any part may be empty.
type Told struct{ Expected, Found, Details string }

// Told leaves out what the title or an earlier part has said.
func (f Finding) Told() Told {
	t := Told{f.Expected, f.Found, f.details}
	if f.Found == "" && (!f.hasHarm || f.Checks[0] == "recovers") { // there was no room for what the details leave out
		t.Details = f.Sentence
	}
	switch check := f.Checks[0]; {
	case f.ofKey, f.titleCounts() && f.Repeated && f.Rows != nil && !f.Rows.hasUpdates():
		return Told{}
	case f.titleCounts():
		t.Expected, t.Found = "", ""
	case check == "replay-fidelity":
		t.Expected, t.Found = onlyDiffering(f.Expected, f.Found), onlyDiffering(f.Found, f.Expected)
	}
	return t
}

// titleCounts reports whether the title has the figures of Expected and Found.
func (f Finding) titleCounts() bool { return f.hasHarm && f.order() == 0 }

// Data names the rows with the doubled or lost work; "" for any other finding.
func (f Finding) Data() string {
	if f.order() > 0 {
		return ""
	}
	return f.Rows.InWords()
}

// Harm is the title without the further places that are wrong.
func (f Finding) Harm() string { return cmp.Or(f.worst, f.Title) }

// FurtherHarm is the rest of the title.
func (f Finding) FurtherHarm() string { return f.also }

// Details is the sentence without what the title says.
func (m Mistake) Details() string {
	if e := m.Example(); e.Harm != "" && !invariant.Minor(m.Finding.Invariant) { // otherwise only the sentence names the key
		return m.withRoute(e.Parts.DetailsOf(m.Sentence()))
	}
	return m.withRoute(m.Sentence())
}

// Route names the route and the key of a mistake in a run of several routes; otherwise it is "".
func (m Mistake) Route() string {
	e := m.Example()
	if len(m.Run.Endpoints) < 2 || e.Key == "" || e.Endpoint == "" {
		return m.withRoute("")
	}
	return "On " + e.Endpoint + ", with the key " + e.Key + "."
}

// withRoute names the route of a mistake in a run of several.
func (m Mistake) withRoute(details string) string {
	if route := m.Example().Endpoint; len(m.Run.Endpoints) > 1 && !strings.Contains(details, route) {
		return strings.TrimSpace("On " + route + ". " + details)
	}
	return details
}

// detailsOf is the same for a violation whose expected and found values are not shown.
func detailsOf(v schedule.Violation) string {
	if v.Harm != "" && !v.Minor {
		v.Sentence = v.Parts.DetailsOf(v.Sentence)
	}
	return WithOffer(v)
}

// onlyDiffering replaces the members and headers that an answer shares with another one by an ellipsis.
func onlyDiffering(answer, other string) string {
	fields, others := strings.Split(answer, ","), strings.Split(other, ",")
	for i := 1; i < len(fields); i++ { // the first has the status
		if i < len(others) && fields[i] == others[i] {
			fields[i] = " …"
		}
	}
	return strings.Join(slices.CompactFunc(fields, func(a, b string) bool { return a == " …" && b == a }), ",")
}
