package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// This file tries the migrations of a project. They run only after the service has failed without them, because many
// services create their tables themselves.

// namesMissingTable matches the words of the databases and of Prisma for a missing table or column.
var namesMissingTable = regexp.MustCompile(`(?i)\b(relation|table|column) \S+ (does not|doesn't) exist|no such (table|column)|` +
	`unknown column|has no column named`)

// NamesMissingTable reports whether an error or a log says that a table or a column is missing.
func NamesMissingTable(text string) bool { return namesMissingTable.MatchString(text) }

func (r *refusal) lacksTable() bool {
	return r != nil && !r.afterSuccess && NamesMissingTable(fmt.Sprint(r.storeError, " ", r.logged, " ", string(r.answer.Body), r.err))
}

// MayLackTables reports whether a testbed may have failed for lack of tables: its schema has failed, its service did not
// start, or a seed missed one.
func MayLackTables(err error) bool {
	return errors.Is(err, process.ErrNotReady) || errors.As(err, new(target.SchemaError)) || err != nil && NamesMissingTable(err.Error())
}

// mayRunFound reports whether a command that the user has not named can reach nothing of theirs.
func mayRunFound(t target.Target) bool {
	return unnamed.WhyNoView(t) == "" && len(t.Allow) == 0 && !t.HasRunningStore()
}

// mostWays bounds the commands that are tried for the tables or for the rows, and also the SQL sources.
const mostWays = 5

// findMigration tries the ways of the project until the service finds its tables. It replaces a schema that was only found.
func (s *Search) findMigration() (found bool) {
	base, t := s.Best, s.Best.Target
	if t.Running() || isRecordedRoute(t) || t.HasSchema() && !t.Schema.Found {
		return false
	}
	tried := map[string]int{}
	for _, m := range t.Project().Migrations(t.Start.Command) {
		flag, field, name := "--migrate", "command", m.Command
		if m.File != "" {
			flag, field, name = "--schema", "file", filepath.Join(t.Start.Dir, m.File)
		} else if !mayRunFound(t) {
			s.Hint = cmp.Or(s.Hint, fmt.Sprintf(". The project has migrations: to run them, add %s %q to the curl line", flag, name))
			continue
		}
		if name == schemaSource(t) || tried[field] == mostWays {
			continue
		}
		migrated, done := base.with(setSchema(t, field, name))
		if !done {
			continue
		}
		tried[field]++
		reached := s.Try(migrated)
		if reached.beats(s.Reached) && (reached.Progress > LacksTables || reached.Routes > 0) {
			s.Best, s.Reached, found = migrated, reached, true
		}
		if reached.Progress > LacksTables {
			break
		}
		s.Hint = cmp.Or(s.Hint, fmt.Sprintf(". The project's migrations did not help: to see why, add %s %q to the curl line", flag, name))
	}
	return found
}

// schemaSource is the file or the command line that creates the tables; "" for none.
func schemaSource(t target.Target) string {
	return t.Schema.File + strings.TrimPrefix(strings.Join(t.Schema.Command, " "), "sh -c ")
}

// setSchema writes the command or the file of the schema.
func setSchema(t target.Target, field, name string) Repair {
	member := fmt.Sprintf("%s: %q", field, name)
	repair := addLine("The service needs its tables.", "schema", "{"+member+"}")
	if !t.HasSchema() {
		repair.edit = inTurn(adding(verdict.Fix{Field: "schema", Value: "{found: true}"}), repair.edit)
		return repair
	}
	isSet := func(t target.Target) bool { return schemaSource(t) == name && t.Schema.Found }
	repair.Why = fmt.Sprintf("The service did not get its tables from %q.", schemaSource(t))
	repair.edit = replacing(`\b(?:command|file): (?:"(?:[^"\\]|\\.)*"|.*)`, isSet, literal(member))
	return repair
}

// GuessedSchema says what the test has guessed about the tables, and how to correct that; "" for nothing.
func GuessedSchema(t target.Target) string {
	const advice = " If your own database has other constraints, test with --migrate, --schema or --data dev."
	switch {
	case len(t.Data) > 0, t.HasSchema() && !t.Schema.Found:
		return ""
	case t.HasSchema():
		return fmt.Sprintf("The tables are from %q, which is a guess.", schemaSource(t)) + advice
	case t.Schema.Compose != "":
		return "The tables are from the init scripts of " + t.Schema.Compose + ", which is a guess." + advice
	}
	if ways := t.Project().Migrations(t.Start.Command); len(ways) > 0 && ways[0].Command != "" {
		return fmt.Sprintf("The test did not run %q, because the service worked without it.", ways[0].Command) + advice
	}
	return ""
}
