//go:build live

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

var (
	count    = flag.Int("mixtures", 0, "how many mixtures to run (default: a few)")
	seed     = flag.Uint64("seed", 1, "of the mixtures")
	recorded = flag.Int("recorded", 0, "how many mixtures to run from a recording (default: a few)")
	keep     = flag.String("keep", "", "absolute path of a folder for the projects and their runs")
)

// savedRun is a part of docs/schema/run.json.
type savedRun struct {
	Started time.Time
	Took    time.Duration `json:"took_ns"`
	Verdict struct {
		ByOwners bool `json:"by_owners"`
		Findings []struct {
			Invariant  string
			Violations []struct{ Endpoint, Harms string }
		}
	}
}

func TestEachMixtureGetsItsTrueVerdict(t *testing.T) {
	program := build(t)
	chosen := []int{0, 1, 7, 8, 11, 14, 17} // one correct, and one for each way in which a fault is proved
	if *count > 0 {
		chosen = nil
	}
	for n := range *count {
		chosen = append(chosen, n)
	}
	for _, n := range chosen {
		m, wrong := draw(*seed, n)
		name := fmt.Sprintf("%02d-%s", n, cmp.Or(m.Mistake, "correct"))
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(cmp.Or(*keep, t.TempDir()), name)
			m.install(t, dir, program, m.scenario())
			got := cases.Run(t, dir, nil, "idemstorm", "run", "mixture.yaml", "--out", "out", "--seed", fmt.Sprint(1+n))
			ended := time.Now()
			got.Expect(t, min(1, len(m.Mistake)))
			var run savedRun
			data, err := os.ReadFile(filepath.Join(dir, "out", "mixture", "run.json"))
			must(t, errors.Join(err, json.Unmarshal(data, &run)))
			t.Logf("verdict %.1f s after the last answer; by owners: %t", ended.Sub(run.Started.Add(run.Took)).Seconds(), run.Verdict.ByOwners)
			if why := m.misjudged(wrong, run); why != "" {
				t.Errorf("%s\n%s", why, got.Output)
			}
		})
	}
}

func TestTheQuickSuiteJudgesARecordedMixture(t *testing.T) {
	program := build(t)
	chosen := []int{1, 8, 10} // a race, a route that fails open, and a hash without values
	if *recorded > 0 {
		chosen = nil
	}
	for n := range *recorded {
		chosen = append(chosen, n)
	}
	for _, n := range chosen {
		m, wrong := draw(*seed, n)
		_, cancels := m.route("cancel")
		m.IDInAnswers = m.IDInAnswers || cancels // the client needs it
		name := fmt.Sprintf("%02d-%s", n, cmp.Or(m.Mistake, "correct"))
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(cmp.Or(*keep, t.TempDir()), "recorded-"+name)
			m.install(t, dir, program, "")
			file, client := m.recordedFile(program)
			must(t, os.WriteFile(filepath.Join(dir, "idemstorm.yaml"), []byte(file), 0o644))
			must(t, os.WriteFile(filepath.Join(dir, "client.sh"), []byte(client), 0o644))
			// No busy machine reaches this limit.
			got := cases.Run(t, dir, nil, "idemstorm", "run", "--suite", "quick", "--p99", "1m", "--out", "out", "--seed", fmt.Sprint(1+n))
			got.Expect(t, min(1, len(m.Mistake)))
			var all savedRun
			saved, _ := filepath.Glob(filepath.Join(dir, "out", "*", "run.json"))
			for _, file := range saved {
				var run savedRun
				data, err := os.ReadFile(file)
				must(t, errors.Join(err, json.Unmarshal(data, &run)))
				all.Verdict.Findings = append(all.Verdict.Findings, run.Verdict.Findings...)
			}
			if why := m.misjudged(wrong, all); why != "" {
				t.Errorf("%s\n%s", why, got.Output)
			}
			if m.Mistake == "check-then-insert" && !strings.Contains(got.Output, "cause-1/report.html") {
				t.Errorf("the explorer has added no steps:\n%s", got.Output)
			}
		})
	}
}

func TestALongStormIsJudgedFromTheFileOfItsChanges(t *testing.T) {
	dir := t.TempDir()
	m, _ := draw(1, 0)
	order, _ := m.route("order")
	m.Routes, m.ClaimInside = []Route{order}, true
	m.install(t, dir, build(t), `name: long
summary: More operations than stay in memory.
workload:
  phases: [{name: race, shape: race, clients: 4, keys: 5100, duplicates: 2, bound: 30m}]
invariants: [at-most-once, acked-durable]
`)
	cases.Run(t, dir, nil, "idemstorm", "run", "mixture.yaml", "--out", "out").Expect(t, 0, "5,100 keys")
	cases.Run(t, dir, nil, "idemstorm", "check", "out/long").Expect(t, 0)
	must(t, os.Truncate(filepath.Join(dir, "out", "long", "changes.jsonl.gz"), 1000))
	cases.Run(t, dir, nil, "idemstorm", "check", "out/long").Expect(t, 5, "changes.jsonl.gz is cut off")
}

func build(t *testing.T) (program string) {
	t.Helper()
	program = filepath.Join(t.TempDir(), "service")
	cases.Run(t, ".", nil, "go", "build", "-o", program).Expect(t, 0)
	return program
}

func (m Mixture) install(t *testing.T, dir, program, scenario string) {
	t.Helper()
	must(t, os.RemoveAll(dir))
	must(t, os.MkdirAll(dir, 0o755))
	for file, text := range map[string]string{"idemstorm.yaml": m.targetFile(program), "schema.sql": m.schema(), "mixture.yaml": scenario} {
		must(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644))
	}
}

// misjudged is "" if a violation has the true route and harm, and none names another route.
func (m Mixture) misjudged(wrong mistake, run savedRun) string {
	route, broken := m.route(m.At)
	found := !broken
	for _, f := range run.Verdict.Findings {
		for _, shown := range f.Violations {
			if shown.Endpoint != "" && !strings.HasPrefix(shown.Endpoint, "POST /"+route.Name) {
				return fmt.Sprintf("%s accuses %s, but the mistake is at %s", f.Invariant, shown.Endpoint, route.Name)
			}
			isNamed := func(harm string) bool {
				return slices.ContainsFunc(strings.Split(cmp.Or(shown.Harms, f.Invariant), "; "), func(name string) bool { return strings.HasPrefix(name, m.fill(harm)) })
			}
			isTrue := cmp.Or(wrong.check, f.Invariant) == f.Invariant && (wrong.harms == nil || slices.ContainsFunc(wrong.harms, isNamed))
			found = found || isTrue && shown.Endpoint != ""
		}
	}
	if !found {
		return m.fill(fmt.Sprintf("no violation of %s at %s names one of %q", wrong.check, route.Name, wrong.harms))
	}
	return ""
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
