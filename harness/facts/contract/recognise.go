package contract

import "slices"

// A profile is recognised by words that only its source has. Statuses are common to many services, and one word may be
// chance, so it takes two.

// Recognition collects the words of ADR-0138 in the answers to one used key. Other profiles have no words of their own.
type Recognition struct{ words []string }

// HearReplay takes the answers to a request and to its repetition.
func (r *Recognition) HearReplay(first, again Received) {
	c := &Contract{Marker: profileADR0138.Marker}
	if c.HasReplayMarker(again.header) && !c.HasReplayMarker(first.header) {
		r.words = append(r.words, c.Marker.Header)
	}
	if IsMarkedInBody(c, again.Body) && !IsMarkedInBody(c, first.Body) {
		r.words = append(r.words, c.Marker.Member)
	}
}

// HearRefusal takes the answer to a request that should be refused.
func (r *Recognition) HearRefusal(a Received) {
	rules := slices.DeleteFunc(adrAnswers(), func(rule Rule) bool { return rule.Error == "" })
	means := Contract{Answers: rules}.Classify(a.Status, false, a.Body)
	if at := slices.IndexFunc(rules, func(rule Rule) bool { return rule.Answer == means }); at >= 0 && !slices.Contains(r.words, rules[at].Error) {
		r.words = append(r.words, rules[at].Error)
	}
}

// Begun reports whether one more word would decide.
func (r *Recognition) Begun() bool { return len(r.words) == 1 }

// Profile names the profile, and the words that show it. It is "" for none.
func (r *Recognition) Profile() (name string, words []string) {
	if len(r.words) < 2 {
		return "", nil
	}
	return profileADR0138.Name, r.words
}
