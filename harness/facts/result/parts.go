package result

// Parts let a report say each thing once. The harm and the sentence of a violation can each stand alone, so they
// overlap. Without parts, as in the files of earlier releases, both are shown whole.
type Parts struct {
	Worst   string `json:"worst,omitempty"`   // the harm without Also, if it names several places
	Also    string `json:"also,omitempty"`    // the further places that are wrong
	Repeats bool   `json:"repeats,omitempty"` // the sentence repeats the harm, or what was expected and seen
	Details string `json:"details,omitempty"` // what such a sentence adds
}

// DetailsOf is what to show of the sentence beside the harm.
func (p Parts) DetailsOf(sentence string) string {
	if p.Repeats {
		return p.Details
	}
	return sentence
}
