package preflight

import (
	"errors"
	"slices"
	"testing"
)

func TestARecordingBeginsWithTheMigrationAndTheSeedOfItsProject(t *testing.T) {
	const both = "schema.sql seed.sql"
	served := Reached{Progress: Served, Routes: 3}
	some := Reached{Progress: Refused, Routes: 1}
	lacks := Reached{Progress: LacksTables}
	for name, c := range map[string]struct {
		lines, want string
		reaches     map[string]Reached
		tries       []string
	}{
		"both are right": {"", both, map[string]Reached{both: served}, []string{both}},
		"the tests make their tables": {
			"", "", map[string]Reached{both: Unopened(errors.New("it exists")), "": served}, []string{both, ""},
		},
		"the seed is in the way": {
			"", "schema.sql", map[string]Reached{both: some, "": lacks, "schema.sql": served}, []string{both, "", "schema.sql"},
		},
		"only both help": {
			"", both, map[string]Reached{both: some, "": lacks, "schema.sql": lacks}, []string{both, "", "schema.sql", "none", "seed.sql"},
		},
		"neither helps": {
			"", "", map[string]Reached{both: some, "": some, "schema.sql": some}, []string{both, "", "schema.sql", "seed.sql"},
		},
		"an earlier set-up has chosen": {
			"schema: {file: schema.sql, found: true}\n", "schema.sql", map[string]Reached{"schema.sql": served}, []string{"schema.sql"},
		},
		"the tests can reach the user's things": {"allow: [\"localhost:9\"]\n", "", map[string]Reached{"": served}, []string{""}},
	} {
		s := searchIn(t, c.lines, map[string]string{"schema.sql": "", "seed.sql": ""}, c.reaches)
		var tries []string
		s.Try = func(tried Candidate) Reached {
			tries = append(tries, nameOf(tried))
			return c.reaches[nameOf(tried)]
		}
		if err := s.RunFromGuess(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := nameOf(s.Best); got != c.want || !slices.Equal(tries, c.tries) {
			t.Errorf("%s: %q after %q, want %q after %q", name, got, tries, c.want, c.tries)
		}
		if of := s.Best.Target; of.HasSchema() && !of.Schema.Found {
			t.Errorf("%s: the schema is not marked as a guess", name)
		}
	}
}
