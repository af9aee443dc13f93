package combined

import (
	"cmp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// A test goes on without a companion whose command it has guessed wrongly. That may neither pass nor fail a service.

// mayLackCompanion reports whether such a process might have prevented a finding: it may finish work, or free a key.
func (s Stage) mayLackCompanion(f Finding) bool {
	return len(s.Without) > 0 && result.Fails(f) && f.Invariant != "at-most-once"
}

func (s Stage) askAboutLack(f Finding) result.Question {
	text := cmp.Or(f.Harm, "The check "+f.Invariant+" failed") + ". The cause may be that " + strings.Join(s.Without, " and ") + " did not run."
	return result.Question{Kind: result.Unconfirmed, Owner: f.Invariant, Text: text, Example: f.Sentence}
}

// AskAboutBroken keeps a result from passing without some companions.
func AskAboutBroken(names []string) (questions []result.Question) {
	for _, name := range names {
		text := "the companion " + name + " ended at its start, so its work was not tested. Correct its command in the target file, " +
			"and remove its broken: true. If the service does not need it, remove its line"
		questions = append(questions, result.Question{Kind: result.Unfinished, Text: text})
	}
	return questions
}
