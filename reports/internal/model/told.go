package model

import (
	"slices"
	"strings"
)

// A violation is saved with a headline, a sentence, and what was expected and found. Each of them can stand alone, so
// they overlap. This file chooses what follows the title of a finding.

// Told is what a finding says beside its title. Any part may be empty.
type Told struct{ Expected, Found, Details string }

// Told leaves out what the title or an earlier part has said.
func (f Finding) Told() Told {
	t := Told{f.Expected, f.Found, besideTitle(f.Title, f.Sentence)}
	switch check := f.Checks[0]; {
	case f.ofKey, f.titleCounts() && f.Repeated && f.Rows != nil && !f.Rows.hasUpdates():
		return Told{}
	case f.titleCounts():
		t.Expected, t.Found = "", ""
	case check == "replay-fidelity":
		t.Expected, t.Found = onlyDiffering(f.Expected, f.Found), onlyDiffering(f.Found, f.Expected)
	case f.Found != "" && (check == "recovers" || check == "someone-succeeds" && f.hasHarm): // the sentence is these two, and then advice
		_, t.Details, _ = strings.Cut(f.Sentence, ". ")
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
func (f Finding) Harm() string {
	harm, _, _ := strings.Cut(f.Title, "; ")
	return harm
}

// FurtherHarm is the rest of the title.
func (f Finding) FurtherHarm() string {
	_, further, _ := strings.Cut(f.Title, "; ")
	return further
}

// Details is the sentence without what the title says.
func (m Mistake) Details() string { return besideTitle(m.Title(), m.Sentence()) }

// Details is the sentence of a violation without the title, if it begins with that.
func (l Lead) Details(sentence string) string {
	return strings.TrimSpace(strings.TrimPrefix(sentence, l.Title+"."))
}

func besideTitle(title, sentence string) string {
	return withoutSentenceOf(sentence, strings.TrimPrefix(Finding{Title: title}.Harm(), "Lost work: "))
}

// withoutSentenceOf removes the sentence that ends with a clause, or only adds a comparison to it.
func withoutSentenceOf(text, clause string) string {
	before, after, found := strings.Cut(text, clause)
	ends := strings.HasPrefix(after+" ", ". ") || strings.HasPrefix(after, ", as ")
	if !found || !ends || clause == "" {
		return text
	}
	_, after, _ = strings.Cut(after, ". ")
	return strings.TrimSpace(before[:strings.LastIndex(before, ". ")+1] + " " + after)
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
