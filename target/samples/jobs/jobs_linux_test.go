//go:build live

// Package jobs_test runs one service with each job library, from a curl line. Its job charges a card and credits an
// account. With MISTAKE=call, the charge has no key. With MISTAKE=apart, the credit and the mark that the order is paid
// commit apart. With MISTAKE=slow, a job for Node is silent for a while, and then credits without looking again.
package jobs_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const curl = `curl http://localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed' --json '{"amount": 900}'`

// project is a copy of one folder, with the schema.
func project(t *testing.T, folder string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	schema, err := os.ReadFile("schema.sql")
	if err == nil {
		err = os.CopyFS(dir, os.DirFS(folder))
	}
	if err == nil {
		err = os.WriteFile(dir+"/schema.sql", schema, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// verdict is what a test of the service with one mistake, or with none, must end with.
type verdict struct {
	mistake string
	exit    int
	texts   []string
}

var (
	correct      = verdict{"", 0, []string{"No violation found"}}
	repeatedCall = verdict{"call", 1, []string{"POST /v1/payment_intents", "the same idempotency key"}}
)

// expect runs one test, and logs its time. Idemstorm finds the workers in a Procfile, for which they are lines.
func expect(t *testing.T, want verdict, dir, web, workers string, flags ...string) {
	t.Helper()
	idemstorm, err := testbinary.Build()
	if err == nil {
		err = os.WriteFile(dir+"/Procfile", fmt.Appendf(nil, "web: %s\n%s\n", web, workers), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	test := []string{"test", "--verbose", "--curl", curl, "--schema", "schema.sql", "--downloads=false", "--time", "10m", "--out", t.TempDir()}
	cmd := exec.CommandContext(t.Context(), idemstorm, slices.Concat(test, flags, []string{"--"}, strings.Fields(web))...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "MISTAKE="+want.mistake)
	out, err := cmd.CombinedOutput()
	lacks := func(text string) bool { return !strings.Contains(strings.Join(strings.Fields(string(out)), " "), text) }
	if cmd.ProcessState.ExitCode() != want.exit || slices.ContainsFunc(want.texts, lacks) {
		t.Errorf("MISTAKE=%s: %v, want exit %d and %q:\n%s", want.mistake, err, want.exit, want.texts, out)
	}
	t.Logf("MISTAKE=%s: %s", want.mistake, seconds.Find(out))
}

var seconds = regexp.MustCompile(`(Passed|Failed|Inconclusive) in .*`)

func nodeProject(t *testing.T) (dir string) {
	t.Helper()
	dir = project(t, "node")
	testbinary.LinkNodeModules(t, dir)
	return dir
}

// make jobs runs the whole test. Without the crash points, only a second worker shows the mistake, and that one is a guess.
func TestAJobOfBullMQOverlapsWithItself(t *testing.T) {
	dir := nodeProject(t)
	overlap := verdict{"call", 5, []string{"with two processes of worker", "POST /v1/payment_intents", "write replicas: 2"}}
	for _, want := range []verdict{overlap, correct} {
		expect(t, want, dir, "node bullmq.js web", "worker: node bullmq.js worker", "--only", "explore")
	}
}

func TestTheLockOfAJobExpiresWhileItRuns(t *testing.T) {
	overlap := verdict{"call", 5, []string{"with two processes of worker", "POST /v1/payment_intents"}}
	for _, want := range []verdict{overlap, correct} {
		expect(t, want, nodeProject(t), "node bullmq.js web", "worker: node bullmq.js worker lock", "--only", "explore")
	}
}

// The set-up must find the worker among the scripts.
func TestAJobOfBullMQThatChargesWithoutAKeyFails(t *testing.T) {
	dir, want := nodeProject(t), repeatedCall
	err := os.WriteFile(dir+"/package.json", []byte(`{"scripts": {"worker": "node absent.js", "charge:jobs": "node bullmq.js worker"}}`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	want.texts = append([]string{"Workers npm run charge:jobs (found in the project)"}, want.texts...)
	expect(t, want, dir, "node bullmq.js web", "", "--only", "crash-points")
}

func TestAJobIsOrderedThatServersAndWorkersTakeBesideTheirMetrics(t *testing.T) {
	expect(t, correct, nodeProject(t), "node bullmq.js web worker metrics", "worker: node bullmq.js worker metrics", "--only", "explore")
}

// The server takes its first job only after the test has looked for the processes that take jobs.
func TestAJobIsOrderedThatTheServerOfItsDuplicateMayTake(t *testing.T) {
	expect(t, correct, nodeProject(t), "node bullmq.js web helps", "worker: node bullmq.js worker", "--only", "explore")
}

// The library shows that the job still runs, so its silence does not cut it in two.
func TestASlowJobOverlapsWithItself(t *testing.T) {
	const file = `version: 4
start: {command: [node, bullmq.js, web], downloads: false}
companions: [{name: worker, command: [node, bullmq.js, worker], replicas: 2}]
schema: {file: schema.sql}
request: {path: /orders, body: '{"amount": {{number:100-900}}}'}
`
	dir := nodeProject(t)
	idemstorm, err := testbinary.Build()
	if err == nil {
		err = os.WriteFile(dir+"/idemstorm.yaml", []byte(file), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), idemstorm, "test", "--out", t.TempDir())
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "MISTAKE=slow")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), "accounts.balance") {
		t.Errorf("%v, want exit 1 for accounts.balance:\n%s", err, out)
	}
}
