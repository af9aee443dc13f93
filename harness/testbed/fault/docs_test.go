package fault

import "testing"

// A kind that does not say what clients see and what must hold leaves the reader of a report alone with its name.
func TestEveryKindSaysWhatClientsSeeAndWhatMustHold(t *testing.T) {
	for _, k := range Kinds {
		if k.Story == "" || k.Sees == "" || k.Holds == "" {
			t.Errorf("fault kind %q: fill in Story, Sees and Holds of its Kind", k.Name)
		}
	}
}
