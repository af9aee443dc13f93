//go:build live

package endtoend

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// dataOwner has a database with an order that waits for the worker, and a project whose .env names it.
type dataOwner struct {
	t             *testing.T
	dir, dsn, bin string
}

func newDataOwner(t *testing.T) dataOwner {
	t.Helper()
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop() })
	d := dataOwner{t, t.TempDir(), cluster.DSN("shop"), cluster.BinDir()}
	if err := errors.Join(
		cluster.CreateDatabase(t.Context(), "shop"),
		exec.Command("cp", "testdata/dialled/server.js", postgresClient, d.dir).Run(),
		os.WriteFile(filepath.Join(d.dir, ".env"), []byte("DATABASE_URL="+d.dsn), 0o600),
		os.WriteFile(filepath.Join(d.dir, "Procfile"), []byte("worker: node server.js work"), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	d.client("psql", "-c", dialledTable+"CREATE TABLE parcels (order_id bigint); INSERT INTO orders (idem_key) VALUES ('old')")
	return d
}

func (d dataOwner) client(program string, args ...string) string {
	d.t.Helper()
	out, err := exec.Command(filepath.Join(d.bin, program), append(args, "--dbname="+d.dsn)...).CombinedOutput()
	if err != nil {
		d.t.Fatalf("%s: %v: %s", program, err, out)
	}
	return regexp.MustCompile(`\\(un)?restrict .*`).ReplaceAllString(string(out), "") // a random key
}

func (dataOwner) command(flags ...string) []string {
	test := []string{"test", "--curl", "curl localhost/orders -H Idempotency-Key:1 -d a=1", "--downloads=false", "--only", "answers", "--time", "1h"}
	return slices.Concat(test, flags, []string{"--", "node", "server.js"})
}

// interruptCopy sends a signal while pg_dump waits for a table, and awaits the end of its session.
func (d dataOwner) interruptCopy(signal syscall.Signal) {
	t := d.t
	conn, err := pgx.Connect(t.Context(), d.dsn)
	if err == nil {
		_, err = conn.Exec(t.Context(), "BEGIN; LOCK orders")
	}
	cmd := exec.CommandContext(t.Context(), program(t), d.command("--data", "dev")...)
	cmd.Dir, cmd.Env = d.dir, newBelongings(t).environment()
	if err = errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	dumps := func() bool {
		return d.client("psql", "-Atc", "SELECT 1 FROM pg_stat_activity WHERE application_name = 'pg_dump'") != ""
	}
	awaitEvery(t, 100*time.Millisecond, "the copy", 5*time.Minute, dumps)
	if err := cmd.Process.Signal(signal); err != nil || cmd.Wait() == nil {
		t.Errorf("%v has not ended the test: %v", signal, err)
	}
	_ = conn.Close(t.Context()) // the next line shows whether it worked
	awaitEvery(t, 100*time.Millisecond, "the end of its session", time.Minute, func() bool { return !dumps() })
}

func TestTheSourceOfDataIsUnchangedAlsoAfterASignal(t *testing.T) {
	t.Parallel()
	d := newDataOwner(t)
	before := d.client("pg_dump", "--create")
	run := func(exit int, says string, flags ...string) {
		t.Helper()
		output, got := runIn(t, d.dir, []string{"TMPDIR=" + newBelongings(t).temp}, d.command(flags...)...)
		if got != exit || !strings.Contains(strings.Join(strings.Fields(output), " "), says) {
			t.Fatalf("want exit code %d and %q, got %d:\n%s", exit, says, got, output)
		}
	}
	run(verdict.ExitInconclusive, "add --data dev")
	d.interruptCopy(syscall.SIGINT)
	d.interruptCopy(syscall.SIGKILL)
	run(verdict.ExitHeld, "its reports may show real data", "--data", "dev")
	if after := d.client("pg_dump", "--create"); after != before {
		t.Errorf("the database was\n%s\nand is\n%s", before, after)
	}
}

func TestDevCopiesTheDatabaseThatOnlyTheCodeNames(t *testing.T) {
	t.Parallel()
	expectCopyOfDatabaseInCode(t, "process.env.DB_URL")
}

func TestDevCopiesTheDatabaseThatIsTheDefaultOfAVariable(t *testing.T) {
	t.Parallel()
	expectCopyOfDatabaseInCode(t, "process.env.DATABASE_URL")
}

func expectCopyOfDatabaseInCode(t *testing.T, variable string) {
	t.Helper()
	d := newDataOwner(t)
	settings := fmt.Appendf(nil, "%s ??= %q", variable, d.dsn)
	if err := errors.Join(
		os.Remove(filepath.Join(d.dir, ".env")), os.Remove(filepath.Join(d.dir, "Procfile")),
		os.WriteFile(filepath.Join(d.dir, "settings.js"), settings, 0o600),
	); err != nil {
		t.Fatal(err)
	}
	command := d.command("--data", "dev")
	output, exit := runIn(t, d.dir, []string{"TMPDIR=" + newBelongings(t).temp}, slices.Insert(command, len(command)-1, "-r", "./settings.js")...)
	if exit != verdict.ExitHeld || !strings.Contains(strings.Join(strings.Fields(output), " "), "copy of the database shop") {
		t.Errorf("exit code %d:\n%s", exit, output)
	}
}

func TestDevCopiesTheDatabaseOfTheEnvFileThatTheServiceLoads(t *testing.T) {
	t.Parallel()
	d := newDataOwner(t)
	d.client("psql", "-c", "CREATE DATABASE old")
	const loader = `process.env.DB_URL = process.env.DATABASE_URL || require("fs").readFileSync(".env", "utf8").replace(/^\w+=/, "")`
	if err := errors.Join(
		os.Remove(filepath.Join(d.dir, "Procfile")), os.WriteFile(filepath.Join(d.dir, "dotenv.js"), []byte(loader), 0o600),
		os.WriteFile(filepath.Join(d.dir, ".env.local"), []byte("DATABASE_URL="+strings.Replace(d.dsn, "/shop", "/old", 1)), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	command := d.command("--data", "dev")
	output, exit := runIn(t, d.dir, []string{"TMPDIR=" + newBelongings(t).temp}, slices.Insert(command, len(command)-1, "-r", "./dotenv.js")...)
	if exit != verdict.ExitHeld || !strings.Contains(strings.Join(strings.Fields(output), " "), "copy of the database shop") {
		t.Errorf("exit code %d:\n%s", exit, output)
	}
}

func TestADatabaseFileOfDataReplacesThatOfTheProjectOnlyInTheTest(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	const addTable = `import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute("CREATE TABLE copied (n)")`
	if out, err := exec.Command("python3", "-c", addTable, filepath.Join(d.dir, "../data/dev.db")).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	before := d.files(t)
	flags := firstLine("--only", "answers", "--time", "1h", "--data", "../data/dev.db", "--seed-with", "INSERT INTO copied VALUES (1)")
	d.expect(t, "DB=dev.db", flags, verdict.ExitHeld, "a copy of ../data/dev.db", "Checked: orders.")
	if !maps.Equal(before, d.files(t)) {
		t.Error("a file of the user has changed")
	}
}

func TestTheMigrationsAndSeedsOfAProjectAreFound(t *testing.T) {
	t.Parallel()
	server, err := os.ReadFile("testdata/refusing/server.js")
	if err != nil {
		t.Fatal(err)
	}
	for name, f := range map[string]folder{
		"commands": {
			env: "OBSTACLE=row", saves: []string{`schema: {command: "make db-migrate", found: true}`, `reset: {command: "make seed", found: true}`},
			files: map[string]string{
				"server.js": string(server), "schema.sql": dialledTable + refusingTables, ".env": "DATABASE_URL=postgres://me:hunter2@ADDR/shop",
				"Makefile": "db-migrate:\n\tpsql $$DATABASE_URL -f schema.sql\nseed:\n\tpsql $$DATABASE_URL -c \"INSERT INTO names VALUES ('ann')\"\n",
			},
		},
		"a release that fails, and a failure on the next guess": {
			env: "MISTAKE=points POINTS_PORT=7001", files: map[string]string{"Procfile": "release: false migrate\n"},
			stage: "explore", exit: verdict.ExitViolated, says: []string{`The tables are from "schema.sql", which is a guess`},
			reports: []string{"which is a guess"},
		},
		"a named seed that needs the tables": {
			env: "OBSTACLE=row", flags: "--seed-with rows.sql", saves: []string{`schema: {file: "schema.sql", found: true}`},
			files: map[string]string{"server.js": string(server), "schema.sql": dialledTable + refusingTables, "rows.sql": "INSERT INTO names VALUES ('ann')"},
		},
		"a start that needs the tables, and a command that fails": {
			env: "WIPE=1", files: map[string]string{"Makefile": "db-migrate:\n\tfalse\n"}, saves: []string{`schema: {file: "schema.sql", found: true}`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f.test(t)
		})
	}
}
