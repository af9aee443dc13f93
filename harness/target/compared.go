package target

import (
	"fmt"
	"slices"
	"strings"
)

// AnswersPlace stands in not_compared for all answers.
const AnswersPlace = "answers"

// InComparison says whether a value is compared with serial behaviour: a column of a table, or a member of the answers.
func (t Target) InComparison(table, column string) bool {
	return !slices.ContainsFunc(t.NotCompared, func(left string) bool {
		return left == table || left == table+"."+column || strings.HasPrefix(table+"."+column, left+".")
	})
}

// SetupUsesUnique says whether the setup requests for a key create something that is named by {{unique}} or {{key}}.
func (t Target) SetupUsesUnique() bool {
	return slices.ContainsFunc(t.Steps(SetupForKey), func(place int) bool {
		r := t.Setup[place].Request
		text := r.Path + r.Body.Text
		return strings.Contains(text, "{{unique}}") || strings.Contains(text, "{{key}}")
	})
}

func (t Target) validateComparison() error {
	for i, left := range t.NotCompared {
		if left == "" || strings.ContainsAny(left, " \n") {
			return fmt.Errorf("not_compared[%d]: %q is neither a table nor a column; write one such as payments.duration_ms, or answers.balance", i, left)
		}
	}
	return nil
}
