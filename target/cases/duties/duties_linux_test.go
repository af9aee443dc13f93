//go:build live

// Package duties_test gives the default test services whose harm lies between two effects, or between two requests.
package duties_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const (
	buyPass = "--curl=curl localhost:3000/passes -H Idempotency-Key:1 --json {}"
	payLoan = "--curl=curl -X POST localhost:3000/loans/4/pay"
	secret  = "WEBHOOK_SECRET=made-up-secret"
)

// project is a copy of this folder, with the variables of its service, one on each line.
type project struct {
	*testing.T
	dir, variable string
}

func newProject(t *testing.T, variable string) project {
	t.Parallel()
	p := project{t, t.TempDir(), variable}
	if err := os.CopyFS(p.dir, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"package.json", "package-lock.json"} {
		text, err := os.ReadFile(filepath.Join("..", "refunds", name))
		if err != nil {
			t.Fatal(err)
		}
		p.add(name, string(text))
	}
	p.add(".env", variable)
	testbinary.LinkNodeModules(t, p.dir)
	return p
}

func (p project) add(name, text string) {
	before, _ := os.ReadFile(filepath.Join(p.dir, name)) // it may be new
	if err := os.WriteFile(filepath.Join(p.dir, name), append(before, text...), 0o644); err != nil {
		p.Fatal(err)
	}
}

func (p project) run(exit int, says string, args ...string) (output string) {
	p.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		p.Fatal(err)
	}
	cmd := exec.CommandContext(p.Context(), idemstorm, args...)
	cmd.Dir, cmd.Env = p.dir, append(os.Environ(), strings.Split(p.variable, "\n")...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), says) {
		p.Fatalf("idemstorm %s: %v, want exit code %d and %q:\n%s", args, err, exit, says, out)
	}
	p.Logf("%s", out)
	return string(out)
}

func (p project) test(source string, exit int, says string) (output string) {
	p.Helper()
	return p.run(exit, says, "test", source, "--schema=schema.sql", "--downloads=false", "--out=out", "--", "node", "server.js")
}

// passesWithin expects a pass that counts a limit of its search, and a saved result that names that limit.
func (p project) passesWithin(source, limit string) {
	p.Helper()
	p.test(source, 0, "of the search")
	p.run(0, limit, "check", "out")
}

func TestAJobThatFollowsItsCommitDoesNotPass(t *testing.T) {
	p := newProject(t, "REDIS_URL=redis://127.0.0.1:14777")
	p.test(buyPass, 5, "A failure has lost that change")
	p.add("idemstorm.yaml", "once: [Redis.to_print.items]\n")
	p.run(1, "Redis.to_print.items", "check", "out")
}

func TestAMailMayBeLostOnlyIfTheFileSaysSo(t *testing.T) {
	p := newProject(t, "SMTP_URL=smtp://localhost:1025")
	p.test(buyPass, 5, "mail: {may_be: lost}")
	p.run(0, "Tried: a retry; two at once; failures between its 2 effects.", "check", "--accept", "out")
}

func TestASpareDraftOfAPaymentIsNoExecution(t *testing.T) {
	newProject(t, "BROKEN=").test(payLoan, 0, "Tried: a retry")
}

func TestASecondConfirmedPaymentIsOne(t *testing.T) {
	newProject(t, "BROKEN=1").test(payLoan, 1, "/confirm")
}

func TestRetriesOfACallDoNotHideALostAnswer(t *testing.T) {
	newProject(t, "BROKEN=").test(strings.Replace(buyPass, "passes", "fees", 1), 1, "three retries are lost")
}

func TestTwoStepsThatTakeTheSameBooksAreAskedAbout(t *testing.T) {
	const name = `["shelves.books for one row of loans"]`
	p := newProject(t, "BROKEN=")
	p.test("--record=node flows.js loan", 5, "Two steps each changed shelves.books by -3")
	p.add("idemstorm.yaml", "may_repeat: "+name+"\n")
	p.run(0, "Passed", "check", "out")
	p.add("idemstorm.yaml", "must_not_repeat: "+name+"\n")
	p.run(1, "two steps each changed shelves.books", "test")
}

func TestTwoRecordedRequestsOfOneRouteMeet(t *testing.T) {
	newProject(t, secret).test("--record=node flows.js notes", 1, "threads")
}

func TestWebhooksWhoseOrderMattersAreAskedAbout(t *testing.T) {
	p := newProject(t, secret)
	p.test("--record=node flows.js states", 5, "A provider delivers its events in any order")
	p.add("idemstorm.yaml", "untested: [event-order]\n")
	p.run(0, "Passed", "check", "out")
}

func TestTwoRequestsMeetInAStoreWithoutAProxy(t *testing.T) {
	for exit, variable := range []string{"BROKEN=", "BROKEN=1"} {
		t.Run(variable, func(t *testing.T) {
			p := newProject(t, variable)
			p.add("idemstorm.yaml", `version: 4
start: {command: [python3, lockers.py], downloads: false}
stores: {DATABASE: sqlite}
request: {path: /rentals, body: {lockers: 3}}
`)
			p.run(exit, "halls", "test", "--only=compete", "--out=out")
			p.run(exit, "halls", "check", "out")
		})
	}
}

func TestAWriteThatWaitsInATimerIsAskedAbout(t *testing.T) {
	const flows = "--record=node flows.js thread && node flows.js reminder && node flows.js search"
	out := newProject(t, "BROKEN=").test(flows, 5, "shortened its timer of 10m0s at server.js")
	if strings.Contains(out, "? POST /searches") {
		t.Errorf("a timer without a write is asked about:\n%s", out)
	}
}

func TestAKeyThatTheNextRequestReplacesIsFoundWithoutLuck(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("idemstorm.yaml", `version: 5
start: {command: [node, server.js], downloads: false}
schema: {file: schema.sql}
request: {path: /renewals, body: {reader: "{{unique}}"}}
`)
	p.run(1, "a later request replaces their row", "test")
}
