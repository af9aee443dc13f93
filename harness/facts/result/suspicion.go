package result

import "slices"

// Suspicion says which finding confirms a violation that the check has seen.
type Suspicion struct {
	Text   string   `json:"text"`
	Checks []string `json:"checks"`          // the finding fails one of them
	Harms  string   `json:"harms,omitempty"` // and names these, if the check can tell them
	Fault  bool     `json:"fault,omitempty"` // it takes a fault, so no race confirms it
}

// RefusedRetry is the suspicion of a retry that was not answered as the contract says.
func RefusedRetry(text string) Suspicion {
	return Suspicion{Text: text, Checks: []string{"answer-replay", "replay-fidelity", "executed-not-refused", "recovers", "mismatch-rejected"}}
}

// ConfirmedBy reports whether findings show all that is suspected.
func (s Suspicion) ConfirmedBy(findings []Finding) bool {
	var shown []string
	for _, f := range findings {
		if slices.Contains(s.Checks, f.Invariant) {
			shown = append(shown, HarmsOf(f.Violation)...)
		}
	}
	isNew := func(harm string) bool { return harm != "" && !slices.Contains(shown, harm) }
	return len(shown) > 0 && !slices.ContainsFunc(SplitNames(s.Harms), isNew)
}
