package invariant

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file reads the facts that earlier releases have saved.

// Guesses are the lines of a saved verdict that name what a release has guessed for a target file of version 1. Each
// line states its declaration. With these declarations, today's rules reach the saved verdict.
type Guesses []string

var (
	guessedPlace  = regexp.MustCompile(` is bookkeeping\. To confirm this, write not_compared: \[(.*)\]\. If it is an effect`)
	guessedAnswer = regexp.MustCompile(`^answers: (\{.*\}), guessed from `)
)

// SavedGuesses picks the guesses from the assumptions of a saved verdict.
func SavedGuesses(assumed []string) Guesses {
	return slices.DeleteFunc(slices.Clone(assumed), func(line string) bool {
		return !guessedPlace.MatchString(line) && !guessedAnswer.MatchString(line)
	})
}

// DeclarePlaces adds the places that were taken for bookkeeping to those that are not compared.
func (g Guesses) DeclarePlaces(d *effect.Declared) {
	for _, line := range g {
		if m := guessedPlace.FindStringSubmatch(line); m != nil && !slices.Contains(d.Once, m[1]) {
			d.NotCompared = append(slices.Clip(d.NotCompared), m[1])
		}
	}
}

// DeclareAnswers gives answers and headers the meanings that were guessed from their words.
func (g Guesses) DeclareAnswers(m *contract.Meanings) {
	for _, line := range g {
		var declared struct {
			Refusal        []contract.Match `yaml:"refusal"`
			TryAgain       []contract.Match `yaml:"try_again"`
			VaryingHeaders []string         `yaml:"varying_headers"`
		}
		if found := guessedAnswer.FindStringSubmatch(line); found != nil && specfile.Decode("assumed", []byte(found[1]), &declared) == nil {
			m.Refusal, m.TryAgain = slices.Concat(m.Refusal, declared.Refusal), slices.Concat(m.TryAgain, declared.TryAgain)
			m.VaryingHeaders = slices.Concat(m.VaryingHeaders, declared.VaryingHeaders)
		}
	}
}

// judgeDrift is for runs of version 1. It looks at totals that differ from those of the same requests one after the other: those that changed more than they should (again), or less. They say
// nothing new if keys are accused already.
func (ix *index) judgeDrift(res *checked, again bool) {
	if res.count > 0 {
		return
	}
	for _, d := range ix.set.Drift {
		if d.Again == again {
			row := history.Row{Table: evidence.DriftTable, ID: d.Table + "." + cmp.Or(d.Column, "rows"), Fields: map[string]string{"changed by": evidence.Amount(d.By), "expected": evidence.Amount(d.Want)}}
			v := violation{Sentence: d.String(), Expected: evidence.Amount(d.Want), Seen: evidence.Amount(d.By), Rows: []history.Row{row}}
			v.Amount = d.Column != ""
			res.addViolation(v)
		}
	}
}
