package quick

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/store/memory"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// TestMain lets the test binary be the shop too.
func TestMain(m *testing.M) {
	if os.Getenv("ROWS") != "" {
		runShop()
	}
	drivers.All = append(drivers.All, memory.Driver, memory.RowDriver)
	debug.SetGCPercent(400) // many tests share this process
	// The tests mostly wait, so two run for each core. A -parallel on the command line is read later, and wins.
	if err := flag.Set("test.parallel", fmt.Sprint(2*runtime.GOMAXPROCS(0))); err != nil {
		panic(err)
	}
	m.Run()
}

// Parts of target files.
const (
	orders  = "request: {path: /orders, body: '{\"cents\": {{number:100-900}}}'}\n"
	refunds = "request: {path: /refunds, body: '{\"cents\": {{number:100-900}}}'}\n"
	bank    = `calls:
  BANK_URL:
    answers: [{request: POST /transfers, body: '{"id": "tr_{{unique}}"}'}]
    once: [POST /transfers]
`
)

// newest begins a target file as a new set-up writes it.
var newest = fmt.Sprintf("version: %d\nstores: {ROWS: memory}\n", target.Version)

// describe writes a target file of the shop with a mistake, or with none, and loads it. lines complete the file,
// and start its field of that name.
func describe(t *testing.T, mistake, lines string, start ...string) target.Target {
	t.Helper()
	return load(t, newest+lines, fmt.Sprintf("MISTAKE: %q", mistake), start...)
}

// load completes a target file with the start of the shop and its variables, and loads it.
func load(t *testing.T, lines, env string, start ...string) target.Target {
	t.Helper()
	const frugal = "GOGC: '400', GOMAXPROCS: '1'" // the tests start hundreds of shops
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	text := fmt.Sprintf("sealed: false\nstart: {command: [%q], env: {%s, %s}, %s}\n",
		os.Args[0], frugal, env, strings.Join(start, ", "))
	if err := os.WriteFile(file, []byte(text+lines), 0o600); err != nil {
		t.Fatal(err)
	}
	return must(target.Load(file))(t)
}

// must ends the test at an error.
func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// tested is a finished test of the shop.
type tested struct {
	reports.Combined
	dir, summary string
}

// test runs the named stages, or all of them.
func test(t *testing.T, shop target.Target, only ...string) tested {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "test")
	planned := must(stages.New(stages.Options{Target: shop, File: shop.File(), Out: dir, Seed: 1, Only: only}))(t)
	result := must(planned.Run(t.Context()))(t)
	var summary strings.Builder
	if err := result.WriteSummary(&summary, terminal.Terminal{}, ""); err != nil {
		t.Fatal(err)
	}
	return tested{result, dir, summary.String()}
}

// wants checks the exit code and the failed checks, of the test and of its saved facts.
func (got tested) wants(t *testing.T, exit int, failed ...string) {
	t.Helper()
	again := must(stages.RejudgeAsRun(got.dir))(t)
	for name, result := range map[string]reports.Combined{"the test": got.Combined, "its saved facts": reports.Combined(again.Result)} {
		var checks []string
		for _, f := range result.Result().Judge().Findings {
			checks = append(checks, f.Invariant)
		}
		if slices.Sort(checks); result.Exit() != exit || !slices.Equal(slices.Compact(checks), failed) {
			t.Errorf("%s: exit code %d with %q, want %d with %q\n%s", name, result.Exit(), checks, exit, failed, got.summary)
		}
	}
}

func (got tested) stage(t *testing.T, name string) combined.Stage {
	t.Helper()
	i := slices.IndexFunc(got.Stages, func(s combined.Stage) bool { return s.Name == name && s.NotRun == "" })
	if i < 0 {
		t.Fatalf("%s did not run\n%s", name, got.summary)
	}
	return got.Stages[i]
}

// wantSteps checks a schedule. A step is its actor's number and its form.
func wantSteps(t *testing.T, s *schedule.Schedule, want ...string) {
	t.Helper()
	if s == nil {
		t.Fatalf("no schedule, want %q", want)
	}
	var steps []string
	for _, taken := range s.Steps {
		steps = append(steps, fmt.Sprint(taken.Step.Actor+1, " ", taken.Step.Form))
	}
	if !slices.Equal(steps, want) {
		t.Errorf("the schedule is\n%q, want\n%q", steps, want)
	}
}
