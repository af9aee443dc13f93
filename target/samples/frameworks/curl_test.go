//go:build bars

package frameworks_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/target/internal/cases"
)

const curlLine = `curl localhost:3000/payments -H 'Idempotency-Key: 1' --json '{"cents": 500}'`

// The bars of `make curl-lines`. The times hold on an idle machine with two cores.
const (
	brokenWithin  = 15 * time.Second
	correctWithin = 120 * time.Second
	mostLines     = 30
)

// example is a line of services.yaml.
type example struct {
	Name, Target, Expect string
	Env                  struct{ BUG string }
}

func TestEachExampleGetsItsVerdictFromACurlLine(t *testing.T) {
	idemstorm := cases.Program(t)
	var list struct{ Services []example }
	readYAML(t, "services.yaml", &list)
	for _, e := range list.Services {
		t.Run(e.Name, func(t *testing.T) {
			dir, saved := filepath.Dir(e.Target), "from-curl.yaml"
			buildExample(t, dir)
			defer os.Remove(filepath.Join(dir, saved))
			args := append([]string{idemstorm, "test", "--verbose", "--curl", curlLine, "--save", saved, "--out", t.TempDir()}, schemaAndCommand(t, e.Target)...)
			began := time.Now()
			got := cases.Run(t, dir, append(variables(dir), "BUG="+e.Env.BUG), args...)
			took, lines := time.Since(began), strings.Count(got.Output, "\n")-strings.Count(got.Output, "Still at ")
			exit, limit := 0, correctWithin
			if e.Expect != "" {
				exit, limit = 1, brokenWithin
			}
			if e.Expect == "someone-succeeds" { // a minor finding does not end the test
				limit = correctWithin
			}
			t.Logf("%.0f s, %d lines\n%s", took.Seconds(), lines, got.Output)
			if got.Exit != exit || took > limit || lines > mostLines {
				t.Errorf("exit code %d; want %d within %v, in at most %d lines", got.Exit, exit, limit, mostLines)
			}
		})
	}
}

// Debian's Python and Ruby have the frameworks. Other versions may come first in PATH.
func variables(dir string) []string {
	if dir == "django" || dir == "rails" {
		return []string{"NO_COLOR=1", "PATH=/usr/bin:" + os.Getenv("PATH"), "PYTHONDONTWRITEBYTECODE=1"}
	}
	return []string{"NO_COLOR=1"}
}

func buildExample(t *testing.T, dir string) {
	t.Helper()
	switch dir {
	case "express":
		testbinary.LinkNodeModules(t, dir)
	case "nestjs":
		testbinary.LinkNodeModules(t, dir)
		cases.Run(t, dir, variables(dir), "node_modules/.bin/tsc").Expect(t, 0)
	case "spring", "hibernate":
		cases.Run(t, dir, variables(dir), "./build.sh").Expect(t, 0)
	}
}

// schemaAndCommand are all that the test takes from the target file of an example.
func schemaAndCommand(t *testing.T, file string) []string {
	t.Helper()
	var target struct {
		Start, Schema struct {
			Command []string
			Env     map[string]string
			File    string
		}
	}
	readYAML(t, file, &target)
	schema, start := []string{"--schema", target.Schema.File}, target.Start.Command
	if target.Schema.File == "" {
		schema = []string{"--migrate", strings.Join(target.Schema.Command, " ")}
	}
	for name, value := range target.Start.Env {
		start = append([]string{"env", name + "=" + value}, start...)
	}
	return slices.Concat(schema, []string{"--"}, start)
}

func readYAML(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}
