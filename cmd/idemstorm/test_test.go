//go:build live

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func TestTheDemoCatchesABrokenExample(t *testing.T) {
	t.Parallel()
	checkDemoSteps(t, `✗ POST /payments: two at once`, "one_request")
}

// failedAPI stands for idemstorm in a copy of the example with all its faults.
const failedAPI = `#!/usr/bin/env bash
[ "$FAULTS" = all ] && [ -f package.json ] && [ -f installed ] || exit 2
printf '[%s]' "$@"
mkdir out
echo '## FAILED' > out/summary.md
echo '<title>FAILED</title>' > out/report.html
exit 1
`

// The real programs take half a minute: see TestSweepOfTheDemoWithAllExamples.
func TestTheDemoPreparesTheWholeAPIAndLinksItsReport(t *testing.T) {
	t.Parallel()
	r := runner{dir: t.TempDir(), env: os.Environ()}
	for name, text := range map[string]string{"idemstorm": failedAPI, "npm": "#!/bin/sh\ntouch installed\n"} {
		err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o755)
		if err != nil {
			t.Fatal(err)
		}
	}
	script := filepath.Join(startedIn, repository, "cmd/scripts/demo")
	code, shown := r.run(t, `bash "$DEMO" idemstorm whole_api`, "DEMO="+script, "PATH="+r.dir+":"+os.Getenv("PATH"))
	if code != 0 || !strings.Contains(shown, "[test][--record][npm test][--route][POST /wallet/transfers]") {
		t.Errorf("exit code %d:\n%s", code, shown)
	}
	checkDemoPage(t, r.dir, 1)
}

// checkDemoSteps runs steps that need the sources, in a project whose files they must not use.
func checkDemoSteps(t *testing.T, pattern string, steps ...string) {
	t.Helper()
	program, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	script := filepath.Join(startedIn, repository, "cmd/scripts/demo")
	demo := exec.CommandContext(t.Context(), "bash", script, program, strings.Join(steps, " "))
	demo.Dir, demo.Env = t.TempDir(), append(os.Environ(), "NO_COLOR=1")
	err = os.WriteFile(filepath.Join(demo.Dir, "compose.yaml"), []byte("services: {ours: {image: postgres}}"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	shown, err := demo.CombinedOutput()
	want := regexp.MustCompile(pattern)
	if err != nil || !want.Match(shown) || strings.Contains(string(shown), "compose.yaml") {
		t.Fatalf("%v:\n%s", err, shown)
	}
	checkDemoPage(t, demo.Dir, len(steps))
}

// smallSuite is idemstorm with small scenarios in place of three of the quick suite. The test of the README runs the real ones.
const smallSuite = `#!/usr/bin/env bash
if [ "$1 $2 $3" = "run --suite quick" ]; then
  set -- run body-mismatch.yaml duplicate-key-race retry-storm.yaml store-outage.yaml "${@:4}"
fi
exec idemstorm "$@"
`

// briefScenario stands in for the long scenarios of the demo.
const briefScenario = `name: brief
summary: A small race.
subject: {replicas: 2}
workload:
  fixture: {users: 8, positions: 2, cash: "100000.00"}
  phases:
    - {name: race, shape: race, loop: closed, clients: 4, keys: 8, duplicates: 4, mix: {order: 3, checkout: 1}, deadline: 5s, bound: 5m}
invariants: [at-most-once, order-audit-match, replay-fidelity, legal-transitions, money-conserved, metrics-agree]
`

func TestTheDemoRunsWithoutTheSourcesAsInTheImage(t *testing.T) {
	t.Parallel()
	r := newRunner(t)
	files := map[string]string{"small-suite": smallSuite}
	for _, name := range []string{"body-mismatch", "retry-storm", "store-outage"} {
		files[name+".yaml"] = strings.Replace(briefScenario, "brief", name, 1)
	}
	for name, text := range files {
		err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o755)
		if err != nil {
			t.Fatal(err)
		}
	}
	r.checkDemoWithoutSources(t, "./small-suite")
}

func (r runner) checkDemoWithoutSources(t *testing.T, program string) {
	t.Helper()
	r.put(t, "demo", filepath.Join(startedIn, repository, "cmd/scripts/demo"))
	code, shown := r.run(t, "bash demo "+program)
	want := regexp.MustCompile(`(?s)✓ duplicate-key-race +passed.* p99 .*does the harm: .*` +
		`Both requests read .exists = false. \(steps 3 and 4\).*Failed +at-most-once.*runs/demo/index.html\n$`)
	if code != 0 || !want.MatchString(shown) {
		t.Errorf("exit code %d:\n%s", code, shown)
	}
	r.has(t, "runs/demo/broken/report.html", "at-most-once")
	checkDemoPage(t, r.dir, 5)
}

// checkDemoPage checks that the page links to a number of reports that exist, each with its result.
func checkDemoPage(t *testing.T, dir string, reports int) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(dir, "runs/demo/index.html"))
	links := regexp.MustCompile(`[A-Z]</td><td><a href="([^"]+)">[^<]+</a></td><td>[^<]`).FindAllStringSubmatch(string(page), -1)
	if len(links) != reports {
		t.Errorf("the page has %d reports with a result, want %d (%v):\n%s", len(links), reports, err, page)
	}
	for _, report := range links {
		_, err := os.Stat(filepath.Join(dir, "runs/demo", report[1]))
		if err != nil {
			t.Error(err)
		}
	}
}
