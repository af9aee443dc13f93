//go:build live

// Package api_test tests a whole back end with its own test suite. boxoffice has five faults, which FAULTS turns on.
package api_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

type project struct{ dir, idemstorm string }

func install(t *testing.T) project {
	t.Helper()
	p := project{dir: t.TempDir()}
	err := os.CopyFS(p.dir, os.DirFS("boxoffice"))
	if err == nil {
		p.idemstorm, err = testbinary.Build()
	}
	if err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, p.dir)
	return p
}

func (p project) expect(t *testing.T, faults string, args []string, exit int, texts ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), p.idemstorm, args...)
	cmd.Dir, cmd.Env = p.dir, append(os.Environ(), "FAULTS="+faults, "COLUMNS=200")
	out, err := cmd.CombinedOutput()
	lacks := func(text string) bool { return !strings.Contains(strings.Join(strings.Fields(string(out)), " "), text) }
	if cmd.ProcessState.ExitCode() != exit || slices.ContainsFunc(texts, lacks) {
		t.Errorf("%q: %v, want exit %d and %q:\n%s", args, err, exit, texts, out)
	}
}

func record(command string, flags ...string) []string {
	return slices.Concat([]string{"test", "--downloads=false", "--out", "out", "--record", command}, flags, []string{"--", "node", "src/server.js"})
}

func (p project) read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(p.dir, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func (p project) answer(t *testing.T, lines string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, "idemstorm.yaml"), []byte(p.read(t, "idemstorm.yaml")+lines), 0o644); err != nil {
		t.Fatal(err)
	}
}

const (
	overdraft = "✗ POST /wallet/transfers: two different requests: wallets.balance_cents is -"
	pair      = "✗ POST /tickets/{id}/cancel: at once with POST /tickets/{id}/check-in: tickets.status became both"
	webhook   = "✗ POST /webhooks/payments: a retry:"
)

func TestASuiteWithItsOwnServerShowsAnOverdraftAndAPair(t *testing.T) {
	t.Parallel()
	p := install(t)
	routes := []string{"--only", "compete", "--route", "POST /wallet/transfers", "--route", "POST /tickets/{id}/check-in"}
	p.expect(t, "all", record("npm test", routes...), 1, overdraft, pair, "2 routes failed")
	p.expect(t, "", []string{"check", "out"}, 1, overdraft, pair)
	if file := p.read(t, "idemstorm.yaml"); strings.Contains(file, "Bearer") || !strings.Contains(file, "record: 'npm test'") {
		t.Errorf("the target file must keep the command, and no token:\n%s", file)
	}
	if !strings.Contains(p.read(t, "out/junit.xml"), `name="POST /wallet/transfers"`) {
		t.Error("JUnit has no case for the route")
	}
}

// The script creates no tables, so the migration of the project must be found.
func TestAScriptOfCurlLinesIsRecordedAndItsSignatureIsMadeAnew(t *testing.T) {
	t.Parallel()
	routes := []string{"--only", "explore", "--route", "POST /webhooks/payments"}
	install(t).expect(t, "webhook", record("bash smoke.sh", routes...), 1, webhook, "The service needs its tables")
}

const signUp = `for path in signup login; do curl -s localhost:$PORT/auth/$path --json '{"email": "a@example.com", "name": "A", "password": "made up words"}'; done`

func TestACommandThatCallsThePortOfTheComposeFileIsHeard(t *testing.T) {
	t.Parallel()
	p := install(t)
	const compose = `services:
  api: {build: ., ports: ["4000:3000"], environment: {DATABASE_URL: "postgres://postgres@db/shop"}}
  db: {image: postgres}
`
	if err := os.WriteFile(filepath.Join(p.dir, "compose.yaml"), []byte(compose), 0o644); err != nil {
		t.Fatal(err)
	}
	flags := []string{"--schema", "schema.sql", "--only", "explore", "--route", "POST /auth/login"}
	p.expect(t, "", record(strings.Replace(signUp, "$PORT", "4000", 1), flags...), 5, "variables of api", `may_repeat: ["POST /auth/login"]`)
}

func TestWithoutTheSealACommandThatCallsThePortIsHeard(t *testing.T) {
	t.Parallel()
	p := install(t)
	flags := []string{"--sealed=false", "--unguarded", "--schema", "schema.sql", "--only", "explore", "--route", "POST /auth/login"}
	p.expect(t, "", record(signUp, flags...), 5, `may_repeat: ["POST /auth/login"]`)
	p.answer(t, "may_repeat: [POST /auth/login]\n")
	p.expect(t, "", []string{"check", "out"}, 0, "✓ POST /auth/login")
}

// The recording sees no change of /quote, /export and /archive.
func TestARouteThatWritesLateIsNotTakenForOneThatReads(t *testing.T) {
	t.Parallel()
	p := install(t)
	const server = `const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const add = (kind) => pool.query('INSERT INTO notes (kind) VALUES ($1)', [kind]).catch(() => {})
require('express')()
  .post('/note', async (_, answer) => answer.json({ saved: !!await add('note') }))
  .post('/quote', (_, answer) => answer.json({ cents: 5 }))
  .post('/export', (_, answer) => { setTimeout(add, 600, 'export'); answer.json({}) })
  .post('/archive', (_, answer) => { setTimeout(add, 8000, 'archive'); answer.json({}) })
  .listen(process.env.PORT)`
	if err := errors.Join(
		os.WriteFile(filepath.Join(p.dir, "src/server.js"), []byte(server), 0o644),
		os.WriteFile(filepath.Join(p.dir, "notes.sql"), []byte("CREATE TABLE notes (id serial PRIMARY KEY, kind text)"), 0o644),
	); err != nil {
		t.Fatal(err)
	}
	const calls = `for path in note quote export archive; do curl -s localhost:$PORT/$path --json {}; done`
	flags := []string{"--schema", "notes.sql", "--only", "explore", "--route", "POST /quote", "--route", "POST /export", "--route", "POST /archive"}
	p.expect(t, "", record(calls, flags...), 5, "POST /quote not tested: it changes nothing", "? POST /export", "? POST /archive")
}

func TestACommandThatSendsNothingGetsTheOtherWays(t *testing.T) {
	t.Parallel()
	install(t).expect(t, "", record("true", "--schema", "schema.sql"), 2, "sent no HTTP request", "--curl")
}
