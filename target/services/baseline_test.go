//go:build bars

package services_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const (
	baselineFile = "baseline.yaml"
	baselineHead = "# The verdict of idemstorm test for each line of services.yaml, with the checks that failed.\n" +
		"# A check with a question mark fails only if its stage ends before the test does.\n" +
		"# make mistakes compares it, and make mistakes RENEW=1 writes it.\n"
)

// baseline has the verdict of each service and mistake, by its name.
type baseline map[string]string

func readBaseline(t *testing.T) baseline {
	b := baseline{}
	text, err := os.ReadFile(baselineFile)
	if err == nil {
		err = yaml.Unmarshal(text, &b)
	}
	if err != nil {
		t.Fatal(err)
	}
	if b == nil {
		return baseline{}
	}
	return b
}

// allows reports whether a service or mistake may have a verdict.
func (b baseline) allows(name, verdict string) bool {
	got, wanted := strings.Fields(verdict), []string{}
	for word := range strings.FieldsSeq(b[name]) {
		if check, optional := strings.CutSuffix(word, "?"); !optional || slices.Contains(got, check) {
			wanted = append(wanted, check)
		}
	}
	return slices.Equal(got, wanted)
}

func (b baseline) write(t *testing.T) {
	text := baselineHead
	for _, name := range slices.Sorted(maps.Keys(b)) {
		text += name + ": " + b[name] + "\n"
	}
	if err := os.WriteFile(baselineFile, []byte(text), 0o644); err != nil {
		t.Error(err)
	}
}

// savedVerdict describes the test in a folder, such as "failed at-most-once". It names no stage, since several stages
// can find one mistake.
func savedVerdict(t *testing.T, out string, exit int) string {
	var saved struct {
		Network struct {
			Sealed bool
			Why    string
		}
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
	switch exit {
	case exitPassed:
		return "passed"
	case exitFailed:
		return "failed " + strings.Join(slices.Compact(checks), " ")
	}
	return fmt.Sprint("exit code ", exit)
}
