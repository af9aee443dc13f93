package trials

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeList writes a list and the target file that it names, and returns the path of the list.
func writeList(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"list.yaml": text,
		"node.yaml": "name: node\nstart: {command: [node, server.js], env: {BUG: none, LEVEL: warn}}\nrequest: {path: /orders}\nevidence: {executions: SELECT id FROM orders}\n",
		"bad.yaml":  "name: bad\nstart: {command: [node]}\nrequest: {}\nevidence: {executions: SELECT id FROM orders}\n",
		"url.yaml":  "name: running\nurl: ['http://127.0.0.1:1']\nrequest: {path: /orders}\ndatabase: {url: 'postgres://127.0.0.1/x'}\nevidence: {executions: SELECT id FROM orders}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "list.yaml")
}

func TestEachScenarioAndExplorationOfAServiceIsATrial(t *testing.T) {
	file := writeList(t, `
services:
  - {target: node.yaml, env: {BUG: it's late}, name: late, scenario: [race, storm], explore: true, crash_points: [kill-server], expect: at-most-once}
  - {target: node.yaml, env: {BUG: check}, scenario: race}
`)
	list, err := LoadList(file)
	if err != nil {
		t.Fatal(err)
	}
	all, err := list.Trials(nil, 2, 7)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, trial := range all {
		got = append(got, trial.name()+" "+trial.Method())
	}
	once := "late race, late storm, late explore, late crash-points, node-check race"
	if want := once + ", " + once; strings.Join(got, ", ") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, ", "), want)
	}
	if env := all[0].Target.Start.Env; env["BUG"] != "it's late" || env["LEVEL"] != "warn" {
		t.Errorf("the environment is %v", env)
	}
	node := filepath.Join(filepath.Dir(file), "node.yaml")
	for i, want := range map[int]string{
		0: `BUG='it'"'"'s late' idemstorm run race --seed 7 --target ` + node,
		3: `BUG='it'"'"'s late' idemstorm explore --crash-points --fault kill-server --target ` + node,
		5: `BUG='it'"'"'s late' idemstorm run race --seed 8 --target ` + node,
	} {
		if all[i].Again != want {
			t.Errorf("trial %d is repeated by\n%s, want\n%s", i, all[i].Again, want)
		}
	}

	if named, err := list.Trials([]string{"node-check"}, 1, 1); err != nil || len(named) != 1 {
		t.Errorf("%d trials of one service, %v", len(named), err)
	}
	if _, err := list.Trials([]string{"nobody"}, 1, 1); err == nil || !strings.Contains(err.Error(), `no service "nobody"; there are: late, node-check`) {
		t.Errorf("got %v", err)
	}
}

// One line names the place, the field and what to write.
func TestAFaultyListIsRefusedInOneLine(t *testing.T) {
	for text, want := range map[string]string{
		"{}":                              "list.yaml:1:1: services: missing; write a list",
		"services:\n  - {scenario: race}": "list.yaml:2:5: services[0].target: missing; write the path",
		"services:\n  - {target: gone.yaml, scenario: race}":                                         "list.yaml:2:14: services[0].target: there is no file",
		"services:\n  - {target: bad.yaml, scenario: race}":                                          "bad.yaml:3:10: request.path: ",
		"services:\n  - {target: url.yaml, scenario: race}":                                          "write start instead of url",
		"services:\n  - {target: node.yaml}":                                                         "services[0].scenario: missing; write a scenario such as race, or explore: true",
		"services:\n  - {target: node.yaml, scenario: rase}":                                         `list.yaml:2:35: services[0].scenario: no such scenario: "rase"`,
		"services:\n  - {target: node.yaml, scenario: {a: 1}}":                                       "services[0].scenario: map[a:1] is neither a name nor a list",
		"services:\n  - {target: node.yaml, scenario: mismatch}":                                     "services[0].scenario: the target file lacks other_body",
		"services:\n  - {target: node.yaml, scenario: race, expect: twice}":                          `list.yaml:2:49: services[0].expect: "twice" is no invariant; write one of at-most-once`,
		"services:\n  - {target: node.yaml, scenario: race, env: {A-B: 1}}":                          `services[0].env: "A-B" is no name of a variable`,
		"services:\n  - {target: node.yaml, scenario: race, env: {A: '{{prot}}'}}":                   "services[0].env.A: ",
		"services:\n  - {target: node.yaml, crash_points: [fire]}":                                   `list.yaml:2:39: services[0].crash_points: no fault "fire"; there are: `,
		"services:\n  - {target: node.yaml, crash_points: 7}":                                        "services[0].crash_points: 7 is neither true nor a list",
		"services:\n  - {target: node.yaml, scenario: race, name: a/b}":                              `services[0].name: "a/b" has more than`,
		"services:\n  - {target: node.yaml, scenario: race}\n  - {target: node.yaml, explore: true}": "list.yaml:3:5: services[1].name: services[0] is called node too; write another name",
		"services:\n  - {target: node.yaml, scenario: race, expects: at-most-once}":                  `unknown field "expects" in services[0]; what may stand here is name, target, env`,
		"version: 6\nservices: []":                                                                   "version: 6 is not known to this program",
	} {
		_, err := LoadList(writeList(t, text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
	}
}

func TestAConvictionOfAnotherInvariantIsAMiss(t *testing.T) {
	broken, right := Trial{Name: "broken", Invariant: "at-most-once"}, Trial{Name: "right"}
	for _, c := range []struct {
		result Result
		want   Outcome
	}{
		{Result{Trial: broken, Right: true, Violated: []string{"recovers", "at-most-once"}}, Caught},
		{Result{Trial: broken, Violated: []string{"recovers"}}, Missed},
		{Result{Trial: broken, Doubts: []string{"slow"}}, Missed},
		{Result{Trial: broken, Err: errors.New("no server")}, Failed},
		{Result{Trial: right, Right: true}, Clean},
		{Result{Trial: right, Violated: []string{"recovers"}}, Accused},
		{Result{Trial: right, Doubts: []string{"slow"}}, Inconclusive},
	} {
		if got := c.result.Outcome(); got != c.want {
			t.Errorf("%+v is %s, want %s", c.result, got, c.want)
		}
	}
}

// One bad run of many is shown, with its seed.
func TestASummaryShowsTheFirstOfTheWorstRuns(t *testing.T) {
	var trials []Trial
	var results []Result
	for seed := range uint64(5) {
		right, broken := Trial{Name: "right", Seed: seed}, Trial{Name: "broken", Invariant: "recovers", Seed: seed}
		trials = append(trials, right, broken)
		results = append([]Result{{Trial: broken, Right: seed != 2 && seed != 3}, {Trial: right, Right: true}}, results...)
	}
	got := Summarize(trials, results)
	if len(got) != 2 || got[0].Good != 5 || got[0].Worst.Outcome() != Clean {
		t.Fatalf("got %+v", got)
	}
	if s := got[1]; s.Runs != 5 || s.Good != 3 || s.Worst.Outcome() != Missed || s.Worst.Seed != 2 {
		t.Errorf("got %+v", s)
	}
}
