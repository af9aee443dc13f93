package sqlschema

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "\n") {
		t.Errorf("%v, want one line with %s", err, want)
	}
}

// folderOf writes files that hold their own names, below a folder whose name looks like a pattern.
func folderOf(t *testing.T, names string) string {
	dir := filepath.Join(t.TempDir(), "[shop]")
	for name := range strings.FieldsSeq(names) {
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o644))
	}
	return dir
}

func TestMigrationsRunInOrderWithoutTheirDownFiles(t *testing.T) {
	for _, c := range []struct{ path, want, others string }{
		{"", "2_a.up.sql 10_b.up.sql", "2_a.down.sql README.md ._2_a.up.sql embed.go"},
		{"", "9_a/up.sql 10_b/migration.sql", "9_a/down.sql migration_lock.toml"},
		{"", "V1__z.sql V1_1__b.sql a/V1.2__a.sql V1.10__a.sql V2__a.sql R__a.sql", "U2__a.sql"},
		{"", "B2__all.sql V2.1__a.sql", "V1__a.sql V2__a.sql"},
		{"", "beforeMigrate.sql B2__all.sql R__a.sql afterMigrate__grants.sql", "V1__a.sql beforeClean.sql afterMigrateError.sql"},
		{"", "0000_a.sql 0001_b.sql", "meta/_journal.json meta/0000_snapshot.json schema.ts"},
		{"", "1-a-up.sql 2_scale_down.sql 3.do.a.sql 4.SQL", "1-a-down.sql 3.undo.a.sql 4.rollback.sql"},
		{"", "schema.sql data.sql", ""},
		{"", "schema-postgresql.sql schema.sql data-postgresql.sql data.sql views.sql", ""},
		{"", "a/data.sql a/extra.sql b/schema.sql", ""},
		{"", "up/1.sql", "down/1.sql"},
		{"", "1_a.sql 2_b.sql 3_c.sql 4_scale_down.sql", "1_a_down.sql 2_b-rollback.sql rollback/3_c.sql"},
		{"m/*.sql", "m/1.up.sql", "m/1.down.sql m/old/0.sql m/2.go"},
		{"**/*.sql", "1.sql a/b/2.sql", ""},
		{"m/*", "m/1/up.sql", "m/1/down.sql m/meta.json"},
		{"down.sql", "down.sql", ""},
	} {
		scripts, err := Read(filepath.Join(folderOf(t, c.want+" "+c.others), c.path))
		var got []string
		for _, s := range scripts {
			got = append(got, s.SQL)
		}
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%q: %v, %v, want %s", c.path, got, err, c.want)
		}
	}
}

func TestTheDownPartOfAFileIsLeftOut(t *testing.T) {
	for _, down := range []string{"-- +goose Down", "-- +migrate Down", "-- migrate:down transaction:false", "---- create above / drop below ----", "-- //@UNDO", "# --- !Downs"} {
		if got := upPart("a;\n" + down + "\nb;\n-- +goose Up\nc; -- down"); got != "a;\n\n\n\nc; -- down" {
			t.Errorf("%s: %q", down, got)
		}
	}
}

func TestAHeadingStartsTheDownPartOnlyBesideItsTwinOrBeforeWhatUndoes(t *testing.T) {
	for sql, want := range map[string]string{
		"-- Up Migration\na;\n-- Down Migration\nb;\n":  "a;",
		"--- down migration\nb;\n--up migration\na;\n":  "a;",
		"CREATE TABLE a ();\n-- Down\nDROP TABLE a;\n":  "CREATE TABLE a ();",
		"-- Down\nDROP TABLE a;\nCREATE TABLE a ();":    "-- Down\nDROP TABLE a;\nCREATE TABLE a ();",
		"-- Up\na;\n-- Down\nb;\n":                      "a;",
		"-- Down migration: there is none\na;\n":        "-- Down migration: there is none\na;",
		"-- Up\n-- down payments are stored here\na;\n": "-- down payments are stored here\na;",
	} {
		if got := strings.TrimSpace(upPart(sql)); got != want {
			t.Errorf("%q: %q", sql, got)
		}
	}
}

func TestSqitchChangesRunInTheOrderOfTheirPlan(t *testing.T) {
	const want = "deploy/users@v1.sql deploy/a/orders.sql deploy/users.sql"
	dir := folderOf(t, want+" deploy/unplanned.sql revert/users.sql verify/users.sql")
	const by = " 2026-01-01T00:00:00Z A <a@example.com> # note\n"
	plan := "%project=shop\n\n# a comment\nusers" + by + "+a/orders [users]" + by + "@v0" + by + "@v1" + by + "users [users@v1]" + by
	check(t, os.WriteFile(filepath.Join(dir, "sqitch.plan"), []byte(plan), 0o644))
	for _, path := range []string{dir, filepath.Join(dir, "deploy")} {
		scripts, err := Read(path)
		var got []string
		for _, s := range scripts {
			got = append(got, s.SQL)
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: %v, %v", path, got, err)
		}
	}
}

func TestWhatCannotBeLoadedWholeIsRefused(t *testing.T) {
	for names, want := range map[string]string{
		"1.sql 2_index.go": "2_index.go is a program", "a.txt": "no .sql file", "sqitch.plan deploy/a.sql": "sqitch.plan.sql",
		"PGDMP.sql": "pg_restore",
	} {
		_, err := Read(folderOf(t, names))
		wantError(t, err, want)
	}
	dir := folderOf(t, "1.sql 2.sql")
	check(t, os.Truncate(dir+"/2.sql", 256<<20))
	_, err := Read(dir)
	wantError(t, err, "limit of 256 MiB")
}

var tricky = map[dialect][]string{
	postgreSQL: {`a ';''\';`, `b E'''\';';`, `c $x$ $$; $x$ a$b$;`, `d /* /* */ ; */ ";";`, "\\set a ;b\n", "f ';' \\gexec\n", "e"},
	mySQL:      {`a '\';' ";";`, "b `\\` # ;\n;", "/*!1 c */;", "d 1--1;"},
}

func TestSemicolonsInTextsAndCommentsEndNoStatement(t *testing.T) {
	for d, want := range tricky {
		var got []string
		for _, statement := range d.statements(strings.Join(want, " -- it's;\n")) {
			got = append(got, statement)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func FuzzAScriptKeepsItsTextAndItsLines(f *testing.F) {
	for _, statements := range tricky {
		f.Add(strings.Join(statements, "\n-- +goose Down\nCOPY a FROM stdin;\n\\.\n"))
	}
	f.Fuzz(func(t *testing.T, sql string) {
		for d := range tricky {
			if d.rewrite(sql, strings.Clone) != sql || linesOf(d.rewrite(upPart(sql), linesOf)) != linesOf(sql) {
				t.Errorf("dialect %d changes %q", d, sql)
			}
		}
	})
}
