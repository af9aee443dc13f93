//go:build bars

package services_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

var (
	record = flag.String("record", "", "directory that gets the facts of each finding, for the test of causes in reports")
	keep   = flag.String("keep", "", "directory that gets the reports")
)

// mostMissed is how many of the mistakes may stay unfound.
const mostMissed = 3

// listed is a line of services.yaml.
type listed struct {
	Target, Expect string
	Env            struct{ BUG string }
}

func (s listed) name() string {
	return strings.TrimSuffix(strings.TrimSuffix(filepath.Base(s.Target), ".yaml")+"-"+s.Env.BUG, "-")
}

var failedStage = regexp.MustCompile(`(?m)^✗ (\S+) +failed`)

func TestTheDefaultsFindTheMistakesAndAccuseNoCorrectService(t *testing.T) {
	dir, idemstorm := install(t)
	var list struct{ Services []listed }
	text, err := os.ReadFile("services.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &list)
	}
	if err != nil {
		t.Fatal(err)
	}
	var missed []string
	foundBy, mistakes := map[string]int{}, 0
	for _, s := range list.Services {
		t.Run(s.name(), func(t *testing.T) {
			out, began := filepath.Join(cmp.Or(*keep, t.TempDir()), s.name()), time.Now()
			cmd := exec.CommandContext(t.Context(), idemstorm, "test", s.Target, "--out", out)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "NO_COLOR=1", "BUG="+s.Env.BUG)
			shown, _ := cmd.CombinedOutput() // the exit code follows
			exit, stage := cmd.ProcessState.ExitCode(), failedStage.FindSubmatch(shown)
			t.Logf("exit code %d after %.0f s\n%s", exit, time.Since(began).Seconds(), shown)
			switch {
			case s.Expect == "" && exit != 0 && exit != 5:
				t.Error("a correct service must pass, or be inconclusive")
			case s.Expect == "":
			case exit == 1 && stage != nil:
				mistakes++
				foundBy[string(stage[1])]++
				recordFacts(t, s.name(), dir, out, string(stage[1]))
			default:
				mistakes, missed = mistakes+1, append(missed, s.name())
			}
		})
	}
	t.Logf("found %d of %d mistakes, by stage: %v; missed: %v", mistakes-len(missed), mistakes, foundBy, missed)
	if len(missed) > mostMissed {
		t.Errorf("at most %d may be missed", mostMissed)
	}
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
