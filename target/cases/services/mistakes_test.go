//go:build bars

package services_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/target/internal/cases"
	"github.com/idemstorm/idemstorm/target/internal/resume"
)

const exitPassed, exitFailed = 0, 1

var (
	names  = flag.String("names", "", "services and mistakes to test, such as 'wallet shop-key-cut' (default: all)")
	record = flag.String("record", "", "directory that gets the facts of each finding, for the test of causes in reports")
	keep   = flag.String("keep", "", "directory that gets the reports")
	renew  = flag.Bool("renew", false, "write the verdicts into "+baselineFile+" instead of comparing them")
)

// chosen returns the lines of services.yaml that the flag names.
func chosen(t *testing.T) (correct, mistakes []listed) {
	wanted, known := strings.Fields(*names), []string{}
	for _, s := range listedServices(t) {
		switch known = append(known, s.name()); {
		case len(wanted) > 0 && !slices.Contains(wanted, s.name()):
		case s.Expect == "":
			correct = append(correct, s)
		default:
			mistakes = append(mistakes, s)
		}
	}
	for _, name := range wanted {
		if !slices.Contains(known, name) {
			t.Fatalf("%s is none of %s", name, strings.Join(known, " "))
		}
	}
	return correct, mistakes
}

var failedStage = regexp.MustCompile(`(?m)^✗ (\S+) +failed`)

func TestTheDefaultsFindEachMistakeAndPassEachCorrectService(t *testing.T) {
	correct, mistakes := chosen(t)
	dir := cases.Install(t)
	known := readBaseline(t)
	renewed := maps.Clone(known)
	var mu sync.Mutex
	var wrong []string
	foundBy := map[string]int{}
	test := func(t *testing.T, s listed) {
		out, began := filepath.Join(cmp.Or(*keep, t.TempDir()), s.name()), time.Now()
		if err := os.RemoveAll(out); err != nil {
			t.Fatal(err)
		}
		shown, exit := testWithDefaults(t, dir, s, out)
		t.Logf("exit code %d after %.0f s\n%s", exit, time.Since(began).Seconds(), shown)
		now := complete(known[s.name()], savedOutcome(t, out, exit), func(stages []string) []string {
			rest, only := t.TempDir(), strings.Join(stages, ",")
			shown, exit := testWithDefaults(t, dir, s, rest, "--all", "--only", only)
			t.Logf("exit code %d with --all --only %s\n%s", exit, only, shown)
			return savedOutcome(t, rest, exit).checks
		})
		mu.Lock()
		defer mu.Unlock()
		switch stage := failedStage.FindStringSubmatch(shown); {
		case s.Expect == "" && exit == exitPassed:
		case s.Expect != "" && exit == exitFailed && stage != nil:
			foundBy[stage[1]]++
			recordFacts(t, s.name(), dir, out, stage[1])
		default:
			wrong = append(wrong, s.name())
			t.Errorf("a correct service must pass, and a mistake must fail a stage; see %s", out)
			return
		}
		switch {
		case now == known[s.name()]:
		case *renew:
			renewed[s.name()] = now
			renewed.write(t)
		default:
			wrong = append(wrong, s.name())
			t.Errorf("the verdict is %q, and %s has %q; if the new one is right, add RENEW=1", now, baselineFile, known[s.name()])
		}
	}
	each := func(list []listed, atOnce int) {
		var group errgroup.Group
		group.SetLimit(atOnce)
		for _, s := range list {
			group.Go(func() error {
				resume.Case(t, s.name(), func(t *testing.T) { test(t, s) })
				return nil
			})
		}
		_ = group.Wait() // the subtests report
	}
	// Most mistakes end in the first stages, which run one after the other and often wait. A correct service runs many
	// stages side by side, and some of them are inconclusive on a machine that is too busy.
	each(correct, runtime.NumCPU())
	each(mistakes, 2*runtime.NumCPU())
	t.Logf("%d correct services and %d mistakes; found by stage: %v", len(correct), len(mistakes), foundBy)
	if len(wrong) > 0 {
		t.Errorf("%d wrong results; run them again with: make mistakes NAMES='%s'", len(wrong), strings.Join(wrong, " "))
	}
}

// testWithDefaults runs idemstorm test on a service in dir.
func testWithDefaults(t *testing.T, dir string, s listed, out string, flags ...string) (shown string, exit int) {
	t.Helper()
	words := append([]string{"idemstorm", "test", "--verbose", s.Target, "--out", out}, flags...)
	got := cases.Run(t, dir, []string{"NO_COLOR=1", "BUG=" + s.Env.BUG}, words...)
	return got.Output, got.Exit
}

const baselineHead = "# The verdict of idemstorm test for each line of services.yaml, with the checks that must fail.\n" +
	"# If the defaults do not show check@stage, that stage must show it alone. See README.md.\n" +
	"# make mistakes compares it, and make mistakes RENEW=1 writes it.\n"

func (b baseline) write(t *testing.T) {
	text := baselineHead
	for _, name := range slices.Sorted(maps.Keys(b)) {
		text += name + ": " + b[name] + "\n"
	}
	if err := os.WriteFile(baselineFile, []byte(text), 0o644); err != nil {
		t.Error(err)
	}
}

// savedOutcome reads the test in a folder.
func savedOutcome(t *testing.T, out string, exit int) outcome {
	var saved struct {
		Network struct {
			Sealed bool
			Why    string
		}
		Stages  []combined.Stage
		Verdict struct{ Findings []struct{ Invariant string } }
	}
	text, err := os.ReadFile(filepath.Join(out, "test.json"))
	if err == nil {
		err = json.Unmarshal(text, &saved)
	}
	if err != nil {
		t.Error(err)
	} else if !saved.Network.Sealed {
		t.Error("the network was not sealed:", saved.Network.Why)
	}
	var checks []string
	for _, f := range saved.Verdict.Findings {
		checks = append(checks, f.Invariant)
	}
	slices.Sort(checks)
	got := outcome{word: map[int]string{exitPassed: "passed", exitFailed: "failed"}[exit], checks: slices.Compact(checks)}
	for _, s := range saved.Stages {
		if s.OutOfTime || strings.HasPrefix(s.NotRun, "the test has failed") {
			got.cutOff = append(got.cutOff, s.Name)
		}
	}
	return got
}

// recordFacts saves the result of a stage, without the figures that no cause needs.
func recordFacts(t *testing.T, name, dir, out, stage string) {
	t.Helper()
	if *record == "" {
		return
	}
	text, err := os.ReadFile(filepath.Join(out, stage, "result.json"))
	if err != nil {
		text, err = os.ReadFile(filepath.Join(out, stage, "run.json"))
	}
	var result map[string]json.RawMessage
	if err == nil {
		err = json.Unmarshal([]byte(strings.NewReplacer(out, "out", dir, ".").Replace(string(text))), &result)
	}
	for _, member := range []string{"timeline", "latency", "environment", "digests"} {
		delete(result, member)
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if err == nil {
		err = cmp.Or(json.NewEncoder(w).Encode(map[string]any{"stage": stage, "result": result}), w.Close())
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(*record, name+".json.gz"), packed.Bytes(), 0o644)
	}
	if err != nil {
		t.Error(err)
	}
}
