package target

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// AnswersPlace stands in not_compared for all answers.
const AnswersPlace = "answers"

// SetupUsesUnique says whether the setup requests for a key create something that is named by {{unique}} or {{key}}.
func (t Target) SetupUsesUnique() bool {
	return slices.ContainsFunc(t.Steps(SetupForKey), func(place int) bool {
		r := t.Setup[place].Request
		text := r.Path + r.Body.Text
		return strings.Contains(text, "{{unique}}") || strings.Contains(text, "{{key}}")
	})
}

// UncapturedStores names the stores whose changes Idemstorm cannot capture.
func (t Target) UncapturedStores() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(t.Stores)) {
		if s := t.Stores[name]; s.Kind == "" && !strings.HasPrefix(s.URL, "mongodb://") {
			names = append(names, "the store "+name)
		}
	}
	if t.UsesDataDir() && len(t.Stores) == 0 {
		names = append(names, "the files in {{data_dir}}")
	}
	return names
}

func (t Target) validateComparison() error {
	for field, places := range [][]string{t.NotCompared, t.Once} {
		for i, place := range places {
			at := fmt.Sprintf("%s[%d]", []string{"not_compared", "once"}[field], i)
			switch {
			case strings.TrimSpace(place) == "" || strings.Contains(place, "\n"): // a quoted name in SQL may have spaces
				return fmt.Errorf("%s: %q is neither a table nor a column; write one such as payments.duration_ms, or answers.balance", at, place)
			case field == 1 && slices.Contains(t.NotCompared, place):
				return fmt.Errorf("%s: %s is also under not_compared; remove one of them", at, place)
			}
		}
	}
	return nil
}
