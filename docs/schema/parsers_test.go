package schema

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

func TestEveryBuiltInScenarioFitsTheSchemaAsWrittenAndAsRun(t *testing.T) {
	files, err := filepath.Glob("../../scenarios/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal(len(files), err)
	}
	for _, file := range files {
		written, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := checkYAML(Scenario, string(written)); err != nil {
			t.Errorf("%s, as written: %v", file, err)
		}
		s, err := scenarios.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		whole, err := yaml.Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		if err := checkYAML(Scenario, string(whole)); err != nil {
			t.Errorf("%s, as a run keeps it: %v", file, err)
		}
	}
}

const soundScenario = `name: mine
summary: One race.
invariants: [at-most-once]
workload:
  phases:
    - {name: race, shape: race, keys: 3, duplicates: 2, deadline: 1s}
faults:
  - {kind: path-refuse, at: 1s, for: 1s, on: store}
gates:
  - {group: all, quantile: 0.99, limit: 1s}
`

// An editor with the schema and the program reject the same files.
func TestABrokenScenarioIsRefusedByTheSchemaAndByTheProgram(t *testing.T) {
	refuse(t, Scenario, soundScenario, func(text []byte) error {
		_, err := scenarios.Parse("mine.yaml", text)
		return err
	}, [][2]string{
		{"name: mine", "name: Mine!"},
		{"name: mine", "sumary: x\nname: mine"},
		{"summary: One race.\n", ""},
		{"summary: One race.", "summary: [one, race]"},
		{"[at-most-once]", "[at-most-twice]"},
		{"[at-most-once]", "[]"},
		{"shape: race", "shape: chase"},
		{"keys: 3", "keys: three"},
		{"keys: 3", "keys: -3"},
		{"deadline: 1s", "deadline: soon"},
		{"deadline: 1s", "deadline: 1s, hot: 1.5"},
		{"deadline: 1s", "deadline: 1s, loop: round"},
		{"kind: path-refuse", "kind: path-refused"},
		{"on: store", "on: shelf"},
		{"for: 1s, ", ""},
		{"quantile: 0.99", "quantile: 99"},
		{"name: mine", "name: mine\nmax_errors: 2"},
		{"limit: 1s", "limit: 1s, kind: lateness2"},
		{"name: mine", "name: mine\nversion: 6"},
	})
}

const soundTarget = `name: shop
start:
  command: [node, server.js]
request: {path: /orders}
evidence:
  executions: SELECT id, key FROM orders
`

func TestABrokenTargetIsRefusedByTheSchemaAndByTheProgram(t *testing.T) {
	refuse(t, Target, soundTarget, func(text []byte) error {
		_, err := target.Parse("shop.yaml", text)
		return err
	}, [][2]string{
		{"name: shop", "name: [shop]"},
		{"[node, server.js]", "{node: server.js}"},
		{"{path: /orders}", "{}"},
		{"{path: /orders}", "{path: /orders, boddy: x}"},
		{"  executions: SELECT id, key FROM orders\n", "  executions: [a, b]\n"},
		{"name: shop", "name: shop\nkey: {format: uuid9}"},
		{"name: shop", "name: shop\nversion: 7"},
	})
}

// refuse checks that the schema and the program both accept a text, and both reject it after each replacement.
func refuse(t *testing.T, name, sound string, parse func([]byte) error, replaced [][2]string) {
	t.Helper()
	verdicts := func(text string) (bySchema, byProgram error) {
		return checkYAML(name, text), parse([]byte(text))
	}
	if bySchema, byProgram := verdicts(sound); bySchema != nil || byProgram != nil {
		t.Fatalf("the sound one is refused: by the schema %v, by the program %v", bySchema, byProgram)
	}
	for _, c := range replaced {
		text := strings.Replace(sound, c[0], c[1], 1)
		if text == sound {
			t.Fatalf("%q is not in it", c[0])
		}
		if bySchema, byProgram := verdicts(text); bySchema == nil || byProgram == nil {
			t.Errorf("%q for %q: the schema says %v, the program %v", c[1], c[0], bySchema, byProgram)
		}
	}
}
