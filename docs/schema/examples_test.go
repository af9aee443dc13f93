package schema

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/bmatcuk/doublestar/v4"
	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/scenarios"
)

var (
	yamlBlock = regexp.MustCompile("(?s)```ya?ml\n(.*?)```")
	variable  = regexp.MustCompile(`\$\{(\w+)\}`)
	namedFile = regexp.MustCompile(`(?:env_file: |body: \{file: )([\w.-]+)`)
)

// People copy these examples. An example that shows a part of a file is completed here.
func TestEveryYAMLExampleInTheDocumentsLoads(t *testing.T) {
	pages, err := doublestar.FilepathGlob("../../{*.md,docs/**/*.md}")
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, block := range yamlBlock.FindAllStringSubmatch(string(text), -1) {
			seen++
			if err := loadExample(t, block[1]); err != nil {
				t.Errorf("%s: %v in\n%s", page, err, block[1])
			}
		}
	}
	if seen < 20 {
		t.Errorf("only %d examples were found: the search for them is broken", seen)
	}
}

func loadExample(t *testing.T, text string) error {
	var fields object
	if err := yaml.Unmarshal([]byte(text), &fields); err != nil {
		return err
	}
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return fields[name] != nil })
	}
	add := func(field, value string, instead ...string) {
		if !has(append(instead, field)...) {
			text += field + ": " + value + "\n"
		}
	}
	switch {
	case strings.HasPrefix(text, "# .git"): // a file of a CI system, which the tests of the command run
		return nil
	case has("services"):
		return errors.Join(specfile.Decode("example", []byte(text), new(trials.List)), checkYAML(Services, text))
	case has("workload", "faults", "gates", "invariants"):
		add("name", "mine")
		add("summary", "One race.")
		add("invariants", "[at-most-once]")
		add("workload", "{phases: [{name: race, shape: race, keys: 3, duplicates: 2, deadline: 1s}]}")
		_, err := scenarios.Parse("example", []byte(text))
		return errors.Join(err, checkYAML(Scenario, text))
	}
	add("start", "{command: ./server}", "url")
	add("request", "{path: /orders}", "endpoints", "message", "record")
	add("evidence", "{http: {path: /orders, key: key}}")
	if start, is := fields["start"].(object); is && start["command"] == nil {
		text = strings.NewReplacer("start:\n", "start:\n  command: ./server\n", "start: {", "start: {command: ./server, ").Replace(text)
	}
	dir := t.TempDir()
	for _, m := range namedFile.FindAllStringSubmatch(text, -1) {
		if err := os.WriteFile(filepath.Join(dir, m[1]), nil, 0o600); err != nil {
			return err
		}
	}
	const compose = "services: {api: {build: .}, db: {image: postgres}}"
	if err := os.WriteFile(filepath.Join(dir, "compose.yaml"), []byte(compose), 0o600); err != nil {
		return err
	}
	for _, m := range variable.FindAllStringSubmatch(text, -1) {
		t.Setenv(m[1], "value")
	}
	loaded, err := target.Parse(filepath.Join(dir, "example"), []byte(text))
	for _, warning := range loaded.Warnings() {
		err = errors.Join(err, errors.New(warning))
	}
	return errors.Join(err, checkYAML(Target, text))
}

func checkYAML(name, text string) error {
	var tree any
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		return err
	}
	value, err := json.Marshal(tree)
	if err != nil {
		return err
	}
	return Check(name, value)
}
