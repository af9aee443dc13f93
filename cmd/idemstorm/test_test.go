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

// The next test runs the other steps.
func TestTheDemoCatchesTheBrokenExamples(t *testing.T) {
	t.Parallel()
	program, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	script := filepath.Join(startedIn, repository, "cmd/scripts/demo")
	demo := exec.CommandContext(t.Context(), "bash", script, program, "one_request whole_api")
	demo.Dir, demo.Env = t.TempDir(), append(os.Environ(), "NO_COLOR=1")
	err = os.WriteFile(filepath.Join(demo.Dir, "compose.yaml"), []byte("services: {ours: {image: postgres}}"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	shown, err := demo.CombinedOutput()
	want := regexp.MustCompile(`(?s)✗ POST /payments: two at once.*✗ POST /wallet/transfers: two different requests`)
	if err != nil || !want.Match(shown) || strings.Contains(string(shown), "compose.yaml") {
		t.Fatalf("%v:\n%s", err, shown)
	}
	checkDemoPage(t, demo.Dir, 2)
}

func TestTheDemoRunsWithoutTheSourcesAsInTheImage(t *testing.T) {
	t.Parallel()
	r := newRunner(t)
	r.put(t, "demo", filepath.Join(startedIn, repository, "cmd/scripts/demo"))
	code, shown := r.run(t, "bash demo idemstorm")
	want := regexp.MustCompile(`(?s)✓ duplicate-key-race +passed.* p99 .*breaks the rule: .*` +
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
	links := regexp.MustCompile(`href="([^"]+)">[^<]+</a><pre>[^<]`).FindAllStringSubmatch(string(page), -1)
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
