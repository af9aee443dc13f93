//go:build live

// Package duplicates_test runs the examples of the pages on webhooks, forms and background jobs.
package duplicates_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// shop is a copy of this folder, with its packages.
type shop struct{ dir, idemstorm string }

func install(t *testing.T) shop {
	t.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	s := shop{t.TempDir(), idemstorm}
	files, _ := filepath.Glob("*.*")
	s.write(t, "few-keys.yaml", read(t, "../../cases/services/few-keys.yaml"))
	for _, file := range files {
		s.write(t, file, read(t, file))
	}
	testbinary.LinkNodeModules(t, s.dir)
	return s
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func (s shop) write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, file), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func (s shop) expect(t *testing.T, env, command string, exit int, text string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), s.idemstorm, strings.Fields(command)...)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), env)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), text) {
		t.Errorf("%s idemstorm %s: %v, want exit %d and %q:\n%s", env, command, err, exit, text, out)
	}
}

func TestEachExampleFailsOnlyWhenBroken(t *testing.T) {
	s := install(t)
	for _, c := range []struct{ name, command, because string }{
		{"webhook", "explore webhook.yaml", "at-most-once"},
		{"two-events", "test two-events.yaml --only pair-1", "deliver one operation, and each of them"},
		{"refund", "test refund.yaml --only webhooks", "The webhook overtook the request"},
		{"any-order", "explore any-order.yaml --requests older,newer", "depends on the order"},
		{"form", "explore form.yaml", "at-most-once"},
		{"stripe", "explore stripe.yaml --preemptions 1", "/v1/payment_intents"},
		{"receipt", "explore receipt.yaml --crash-points --fault cut-after", "at-most-once"},
		{"ticket", "explore ticket.yaml --crash-points --fault cut-before", "acked-durable"},
		{"job", "test job.yaml --only explore", "Both jobs read receipts"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s.expect(t, "BROKEN=", c.command, 0, "")
			s.expect(t, "BROKEN=1", c.command, 1, c.because)
		})
	}
}

func TestACommandCanRunTwice(t *testing.T) {
	s := install(t)
	// Each run starts Node anew, which takes seconds on a busy machine. A job is only looked for within the stated time.
	patient := strings.NewReplacer("effects_within: 2s", "effects_within: 10s", "every: 200ms", "every: 1s")
	s.write(t, "cron.yaml", patient.Replace(read(t, "cron.yaml")))
	s.expect(t, "BROKEN=1", "explore cron.yaml", 1, "CRON 1 CRON 2")
}

func TestFaultsStrikeTheStepsOfAJob(t *testing.T) {
	const command = "explore job.yaml --crash-points --fault kill-server"
	install(t).expect(t, "BROKEN=1", command, 1, "After the answer, in the background")
}

// Under load the job's one transaction takes longer than the target file says, and shows nothing until it commits.
func TestALongBatchIsNoLostWork(t *testing.T) {
	s := install(t)
	s.write(t, "batch.js", read(t, "testdata/batch.js"))
	s.write(t, "batch.yaml", read(t, "testdata/batch.yaml"))
	s.expect(t, "BROKEN=", "run few-keys.yaml --target batch.yaml", 0, "")
}

func TestARelayThatPausesAfterAFailedCallLosesNoWork(t *testing.T) {
	t.Parallel()
	s := install(t)
	s.write(t, "relay.js", read(t, "testdata/relay.js"))
	s.write(t, "relay.yaml", read(t, "testdata/relay.yaml"))
	const command = "explore relay.yaml --crash-points --fault cut-after"
	s.expect(t, "PAUSE=2 seconds", command, 0, "")
	s.expect(t, "PAUSE=30 minutes", command, 0, "set the times of its open rows back")
	s.expect(t, "PAUSE=2 hours", command, 5, "a job left its work unfinished")
}

func TestTheLeaseOfAnOutboxIsEnded(t *testing.T) {
	t.Parallel()
	s := install(t)
	s.write(t, "outbox.js", read(t, "testdata/outbox.js"))
	s.write(t, "outbox.yaml", read(t, "testdata/outbox.yaml"))
	const command = "explore outbox.yaml --crash-points --fault "
	s.expect(t, "MISTAKE=", command+"kill-server", 0, "set the times of its open rows back")
	s.expect(t, "MISTAKE=no-key", command+"kill-server", 1, "at-most-once")
	s.expect(t, "KEY=first-try", command+"kill-server", 5, "may have changed the idempotency key")
	s.expect(t, "MISTAKE=only-at-start", command+"cut-before", 5, "a job left its work unfinished")
}

func TestSQLiteNeedsNoEvidence(t *testing.T) {
	s := install(t)
	s.write(t, "sqlite.py", read(t, "testdata/sqlite.py"))
	s.write(t, "sqlite.yaml", read(t, "testdata/sqlite.yaml"))
	const command = "test sqlite.yaml --only crash-points,race"
	s.expect(t, "BROKEN=", command, 0, "Not checked: the orders of the statements to SQLite")
}

func TestASealedServiceGetsACopyOfTheDatabaseInItsFolder(t *testing.T) {
	s := install(t)
	s.write(t, "sqlite.py", read(t, "testdata/sqlite.py"))
	s.write(t, "own.yaml", `version: 3
start: {command: [python3, sqlite.py], env: {DATABASE: shop.db}, downloads: false}
request: {path: /orders, body: {item: a-planted-item}}
`)
	s.expect(t, "BROKEN=1", "test own.yaml --only explore", 1, "one more new row in orders")
	if _, err := os.Stat(filepath.Join(s.dir, "shop.db")); err == nil {
		t.Error("the database of the test has stayed in the project")
	}
	s.expect(t, "IDEMSTORM_NO_SECCOMP=1", "target check own.yaml", 2, "The service writes to shop.db")

	// Without a view, the database that the start creates stays, and each testbed gets a copy.
	s.write(t, "real.yaml", read(t, filepath.Join(s.dir, "own.yaml"))+"allow: [.]\n")
	s.expect(t, "BROKEN=1", "test real.yaml --only explore", 1, "one more new row in orders")
	if strings.Contains(read(t, filepath.Join(s.dir, "shop.db")), "a-planted-item") {
		t.Error("a request has reached the database of the project")
	}
}

func TestADatabaseThatARequestCreatesBehindALinkIsCapturedToo(t *testing.T) {
	s := install(t)
	s.write(t, "sqlite.py", read(t, "testdata/sqlite.py"))
	s.write(t, "late.yaml", `version: 3
start: {command: [python3, sqlite.py], env: {DATABASE: linked/shop.db, LATE: "1"}, downloads: false}
request: {path: /orders, body: {item: book}}
`)
	if err := os.Symlink(t.TempDir(), filepath.Join(s.dir, "linked")); err != nil {
		t.Fatal(err)
	}
	s.expect(t, "BROKEN=1", "test late.yaml --only explore", 1, "one more new row in orders")
}

func TestAnUnknownProtocolThatPushesEndsTheSearch(t *testing.T) {
	s := install(t)
	s.write(t, "pushes.js", read(t, "testdata/pushes.js"))
	s.write(t, "pushes.yaml", read(t, "testdata/pushes.yaml"))
	s.expect(t, "BROKEN=", "explore pushes.yaml", 3, "stores.BROKER pushes data")
}

func TestTheLoadHasSignaturesAndCookies(t *testing.T) {
	s := install(t)
	s.expect(t, "BROKEN=", "run few-keys.yaml --target webhook.yaml", 0, "")
	s.write(t, "upload.yaml", read(t, "form.yaml")+"  files: {attachment: schema.sql}\n")
	s.expect(t, "BROKEN=", "run few-keys.yaml --target upload.yaml", 0, "")
}

func TestAWrongSecretIsNamed(t *testing.T) {
	s := install(t)
	s.write(t, "wrong.yaml", strings.Replace(read(t, "webhook.yaml"), "secret: example", "secret: another", 1))
	s.expect(t, "BROKEN=", "target check wrong.yaml", 5, "webhook.secret: the service refused the request: 400 invalid signature")
}

func TestThePagesShowTheTestedFiles(t *testing.T) {
	for file, page := range map[string]string{"webhook": "webhooks", "two-events": "webhooks", "refund": "webhooks", "form": "target-file", "job": "background-jobs", "cron": "background-jobs"} {
		if !strings.Contains(read(t, "../../../docs/guides/"+page+".md"), read(t, file+".yaml")) {
			t.Errorf("docs/guides/%s.md does not show %s.yaml as it is", page, file)
		}
	}
}
