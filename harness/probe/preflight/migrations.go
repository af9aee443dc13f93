package preflight

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file tries the migrations of a project, after the service has failed without its tables.

func (r *refusal) lacksTable() bool {
	return r != nil && !r.afterSuccess && NamesMissingTable(r.allWords())
}

// allWords joins what the database, the log and the answer say.
func (r *refusal) allWords() string {
	return fmt.Sprint(r.storeError, " ", r.logged, " ", string(r.answer.Body), r.err)
}

// mayRunFound reports whether a command that the user has not named can reach nothing of theirs.
func mayRunFound(t target.Target) bool {
	return unnamed.WhyNoView(t) == "" && len(t.Allow) == 0 && !t.HasRunningStore()
}

// TablesOf runs only the schema of a target. Later testbeds get a copy of the result, where that is possible.
func TablesOf(ctx context.Context, postgres *testbed.Postgres, t target.Target, out string) (tables Tables) {
	t, wrong := t.With(scenarios.Scenario{}.Subject, "")
	dir, err := NewLogFolder(out)
	err = cmp.Or(ctx.Err(), wrong, err)
	if err != nil {
		return Tables{Err: err}
	}
	o := ownTestbed(t, dir).Options
	o.Postgres = postgres
	tables.Names, tables.Known, err = testbed.TablesOfSchema(ctx, o)
	tables.Err = errors.Join(err, t.Redactor().Logs(dir))
	_ = os.Remove(dir) // only if it is empty
	return tables
}

// mayLackTables is also true for any failure of a recording on an empty database, since its tests may hide the error.
func (s *Setup) mayLackTables() bool {
	t, progress := s.Best.Target, s.Reached.Progress
	return progress <= LacksTables || t.Records() && progress < Served && len(t.Data) == 0 && !t.HasSchema()
}

// findMigration tries the ways of the project until the service finds its tables. It replaces a schema that was only found.
func (s *Setup) findMigration() {
	t := s.Best.Target
	if !s.mayLackTables() || t.Running() || isRecordedRoute(t) || t.HasSchema() && !t.Schema.Found {
		return
	}
	started := map[bool]int{} // files, and commands
	for c := range s.migrated {
		isFile := c.Target.Schema.File != ""
		if started[isFile] == mostWays {
			continue
		}
		started[isFile]++
		c, reached := s.prove(c)
		if reached.beats(s.Reached) && (reached.Progress > LacksTables || reached.Routes > 0) {
			s.Best, s.Reached = c, reached
		} else {
			s.reject(SchemaSource(c.Target), c, reached)
		}
		if reached.Progress > LacksTables {
			return
		}
	}
}

// migrated yields the candidates that are worth a start of the service. Each migration first runs alone. One that leaves
// out the missing table comes last, since the service may create that table itself.
func (s *Setup) migrated(yield func(Candidate) bool) {
	before := s.Reached
	var doubtful []Candidate
	for _, c := range s.migrations() {
		var tables Tables
		if !before.UsesFile { // the tables of a file cannot be listed before the service opens it
			tables = s.Migrate(c)
		}
		switch {
		case tables.Err != nil:
			s.reject(SchemaSource(c.Target), c, Reached{Err: tables.Err})
		case tables.Known && len(tables.Names) == 0 && (before.Progress == LacksTables || before.UsesServer):
			s.rejected = append(s.rejected, rejection{SchemaSource(c.Target), "it created no table"})
		case !tables.mayHave(before.Missing):
			doubtful = append(doubtful, c)
		case !yield(c):
			return
		}
	}
	slices.Values(doubtful)(yield)
}

// migrations has a candidate for each way of the project that may run.
func (s *Setup) migrations() (candidates []Candidate) {
	t, listed := s.Best.Target, map[string]int{}
	for _, m := range t.Project().Migrations(t.Start.Command) {
		field, name := "command", m.Command
		if m.File != "" {
			field, name = "file", filepath.Join(t.Start.Dir, m.File)
		}
		if name == SchemaSource(t) || listed[field] == 2*mostWays || m.File == "" && !mayRunFound(t) {
			continue
		}
		repair := setSchema(t, field, name)
		if s.Reached.Progress != LacksTables {
			repair.Why = fmt.Sprintf("The service gets further after %q.", name)
		}
		c, done := s.Best.with(repair)
		if done {
			candidates = append(candidates, c)
			listed[field]++
		}
	}
	return candidates
}

func (s *Setup) adviseOnTables(f *Failure, p project.Project) {
	t := s.Best.Target
	f.Next = "Name what creates the tables with --migrate COMMAND or --schema FILE, or copy yours with --data dev"
	if len(t.Data) > 0 {
		f.Next = "The tables are copied with your data, so apply a new migration there first"
	}
	if t.HasSchema() || len(t.Data) > 0 {
		return
	}
	var likely []string
	for _, m := range p.Migrations(t.Start.Command) {
		likely = append(likely, m.Command)
	}
	if left := s.untried(likely); len(left) > 0 {
		f.Next = fmt.Sprintf("To run the migrations of the project, add --migrate %q", left[0])
	}
	for _, command := range s.untried(append(likely, p.Scripts()...)) {
		value := fmt.Sprintf("{command: %q}", command)
		f.Offers = append(f.Offers, result.Fix{If: command + " creates the tables", Field: "schema", Value: value})
	}
}

// SchemaSource is the file or the command line that creates the tables; "" for none.
func SchemaSource(t target.Target) string { return t.Schema.File + CommandLine(t.Schema.Command) }

// CommandLine is a command as a person types it.
func CommandLine(words []string) string {
	return strings.TrimPrefix(strings.Join(words, " "), "sh -c ")
}

// setSchema writes the command or the file of the schema.
func setSchema(t target.Target, field, name string) Repair {
	member := fmt.Sprintf("%s: %q", field, name)
	repair := addLine("The service needs its tables.", "schema", "{"+member+"}")
	if !t.HasSchema() {
		repair.edit = inTurn(adding(result.Fix{Field: "schema", Value: "{found: true}"}), repair.edit)
		return repair
	}
	isSet := func(t target.Target) bool { return SchemaSource(t) == name && t.Schema.Found }
	repair.Why = fmt.Sprintf("The service did not get its tables from %q.", SchemaSource(t))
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
		return fmt.Sprintf("The tables are from %q, which is a guess.", SchemaSource(t)) + advice
	case t.Schema.Compose != "":
		return "The tables are from the init scripts of " + t.Schema.Compose + ", which is a guess." + advice
	}
	if ways := t.Project().Migrations(t.Start.Command); len(ways) > 0 && ways[0].Command != "" {
		return fmt.Sprintf("The test did not run %q, because the service worked without it.", ways[0].Command) + advice
	}
	return ""
}
