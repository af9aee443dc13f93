package preflight

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// searchIn begins a search in a project. reaches has the result of each candidate, by the name that nameOf gives it.
func searchIn(t *testing.T, lines string, files map[string]string, reaches map[string]Reached) *Search {
	t.Helper()
	t.Setenv("DATABASE_URL", "")
	dir := t.TempDir()
	all := fstest.MapFS{"idemstorm.yaml": {Data: []byte("version: 4\nrecord: suite\nstart:\n  command: [serve]\n" + lines)}}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	described, err := target.Load(filepath.Join(dir, "idemstorm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	first := AsWritten(described)
	return &Search{Best: first, Reached: reaches[nameOf(first)], Try: func(c Candidate) Reached { return reaches[nameOf(c)] }}
}

func nameOf(c Candidate) string {
	t := c.Target
	return strings.TrimSpace(strings.TrimPrefix(t.Start.DatabaseEnv, "DATABASE_URL") + " " + schemaSource(t) + " " + t.Reset.File)
}

func TestEachWayToTablesAndRowsIsTriedUntilOneHelps(t *testing.T) {
	files := map[string]string{"migrations/1.sql": "", "schema.sql": "", "a_seed.sql": "", "b_seed.sql": ""}
	served, lacks, some := Reached{Progress: Served, Routes: 3}, Reached{Progress: LacksTables}, Reached{Progress: Refused, Routes: 1}
	for name, c := range map[string]struct {
		lines, want string
		reaches     map[string]Reached
	}{
		"migrations come first": {"", "migrations", map[string]Reached{"migrations": served, "schema.sql": served}},
		"they are incomplete":   {"", "schema.sql", map[string]Reached{"migrations": lacks, "schema.sql": served}},
		"a found command fails": {
			"schema:\n  command: [release]   # in Procfile\n  found: true\n", "migrations", map[string]Reached{"migrations": served},
		},
		"an earlier guess fails": {"schema: {file: \"migrations\", found: true}\n", "schema.sql", map[string]Reached{"schema.sql": served}},
		"a stated command fails": {"schema: {command: [release]}\n", "release", map[string]Reached{"migrations": served}},
		"some routes need both": {"", "migrations b_seed.sql", map[string]Reached{
			"": some, "migrations": {Progress: Refused, Routes: 2}, "migrations b_seed.sql": served,
		}},
		"a test fails in any case": {"", "", map[string]Reached{"": some, "migrations": some, "a_seed.sql": some}},
	} {
		s := searchIn(t, c.lines, files, c.reaches)
		s.FindDatabase(true)
		s.FindSeed()
		if got := nameOf(s.Best); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
		guess := GuessedSchema(s.Best.Target)
		if isNamed := guess != "" && strings.Contains(guess, schemaSource(s.Best.Target)); isNamed != (s.Best.Repairs != nil) {
			t.Errorf("%s: a failure says %q", name, guess)
		}
	}
}
