package preflight

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// searchIn begins a search in a project. reaches has the result of each candidate, by the name that nameOf gives it.
func searchIn(t *testing.T, lines string, files map[string]string, reaches map[string]Reached) *Setup {
	t.Helper()
	t.Setenv("DATABASE_URL", "")
	dir := t.TempDir()
	all := fstest.MapFS{"idemstorm.yaml": {Data: []byte("version: 6\nrecord: suite\nstart:\n  command: [serve]\n" + lines)}}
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
	return &Setup{
		Best: first, Reached: reaches[nameOf(first)],
		Try:     func(c Candidate) Reached { return reaches[nameOf(c)] },
		Migrate: func(Candidate) Tables { return Tables{} },
	}
}

func run(t *testing.T, s *Setup) {
	t.Helper()
	err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
}

func nameOf(c Candidate) string {
	t := c.Target
	return strings.TrimSpace(strings.TrimPrefix(t.Start.DatabaseEnv, "DATABASE_URL") + " " + SchemaSource(t) + " " + t.Reset.File)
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
		run(t, s)
		if got := nameOf(s.Best); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
		guess := GuessedSchema(s.Best.Target)
		if isNamed := guess != "" && strings.Contains(guess, SchemaSource(s.Best.Target)); isNamed != (s.Best.Repairs != nil) {
			t.Errorf("%s: a failure says %q", name, guess)
		}
	}
}

func TestOnlyAMigrationWithTheMissingTableGetsAStart(t *testing.T) {
	created := map[string]Tables{
		"a/migrations": {Known: true},
		"b/migrations": {Known: true, Names: []string{"SequelizeMeta"}},
		"c/migrations": {Err: errors.New("syntax error")},
		"d/migrations": {Known: true, Names: []string{"SequelizeMeta", "Gifts"}},
	}
	files := map[string]string{}
	for folder := range created {
		files[folder+"/1.sql"] = ""
	}
	for missing, want := range map[string]string{"gifts": "d/migrations", "": "d/migrations", "sessions": "b/migrations d/migrations"} {
		lacks := Reached{Progress: LacksTables, Missing: missing}
		s := searchIn(t, "  database_env: DATABASE_URL\n", files, map[string]Reached{"": lacks, "b/migrations": lacks, "d/migrations": {Progress: Served}})
		var started []string
		try := s.Try
		s.Migrate = func(c Candidate) Tables { return created[nameOf(c)] }
		s.Try = func(c Candidate) Reached {
			started = append(started, nameOf(c))
			return try(c)
		}
		run(t, s)
		if strings.Join(started, " ") != want || nameOf(s.Best) != "d/migrations" {
			t.Errorf("without %q, it started %q and took %q", missing, started, nameOf(s.Best))
		}
		if tried := s.Failure().Tried[:2]; !slices.Equal(tried, []string{"a/migrations: it created no table", "c/migrations: syntax error"}) {
			t.Errorf("it reports %q", tried)
		}
	}
}

// The service shows each obstacle only when the earlier ones are gone.
func TestRepairsCombineInAnyOrder(t *testing.T) {
	for _, order := range []string{"mail store tables rows", "tables mail rows store", "store tables rows mail", "tables store mail rows"} {
		s := searchIn(t, "", map[string]string{"schema.sql": "", "seed.sql": ""}, nil)
		s.Try = func(c Candidate) Reached {
			for obstacle := range strings.FieldsSeq(order) {
				switch of := c.Target; {
				case obstacle == "tables" && !of.HasSchema():
					return Reached{Progress: LacksTables, UsesServer: true}
				case obstacle == "mail" && of.Mail.Login == nil:
					habit.Own[mailbox.Clients](of).LeftAtLogin.Store(true)
				case obstacle == "store" && of.DatabaseName("mysql") == "":
					of.NoteFound(target.Found{Addr: "localhost:3306", Store: target.Store{Kind: "mysql", Database: "shop"}})
				case obstacle != "rows" || of.Reset.File != "":
					continue
				}
				return Reached{Progress: Refused, UsesServer: true}
			}
			return Reached{Progress: Served, Routes: 1, UsesServer: true}
		}
		s.Reached = s.Try(s.Best)
		run(t, s)
		if s.Reached.Progress != Served || len(s.Best.Repairs) != 4 {
			t.Errorf("%s: it reached %+v with\n%s", order, s.Reached, s.Best.text)
		}
	}
}

func TestWithoutTheSealACommandIsOnlyOffered(t *testing.T) {
	files := map[string]string{"package.json": `{"scripts": {"migrate": "a", "worker": "b"}}`}
	for want, reached := range map[string]Reached{
		`schema: {command: "npm run migrate"}`:                      {Progress: LacksTables},
		`companions: [{name: worker, command: [npm, run, worker]}]`: {Progress: Served, Untaken: []string{"mail"}},
	} {
		s := searchIn(t, "sealed: false\n", files, map[string]Reached{"": reached})
		s.Try, s.Migrate = nil, nil // nothing may run
		run(t, s)
		if f := s.Failure(); len(f.Offers) != 2 || f.Offers[0].Line() != want || f.Offers[0].Recommended {
			t.Errorf("%+v, want %s", f, want)
		}
	}
}

func TestTheMissingTableIsReadFromEachDatabasesError(t *testing.T) {
	for _, text := range []string{`relation \"gifts\" does not exist`, "Table 'shop.gifts' doesn't exist", "The table `public.gifts` does not exist"} {
		if got := MissingTable(text); got != "gifts" {
			t.Errorf("%s: %q", text, got)
		}
	}
}
