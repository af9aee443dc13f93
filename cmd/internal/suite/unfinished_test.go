package suite

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
)

func TestASuiteThatEndsEarlyReportsTheRestAsErrors(t *testing.T) {
	f := Options{Out: t.TempDir(), JSON: true}
	chosen := make([]namedScenario, 3)
	chosen[0].Name, chosen[1].Name, chosen[2].Name = "race", "storm", "crash"
	passed := verdict.Run{Scenario: "race", Verdict: verdict.Verdict{
		Scenario: "race", Findings: []verdict.Finding{{Invariant: "at-most-once", Status: result.Held}},
	}}
	runs, err := f.addUnfinished([]verdict.Run{passed}, chosen, errors.New("storm: the server did not start"))
	if err = errors.Join(err, newOutput(io.Discard, f).finish(runs)); err != nil {
		t.Fatal(err)
	}
	junit, err := os.ReadFile(filepath.Join(f.Out, "junit.xml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`name="storm" tests="1" failures="0" errors="1"`, `name="crash" tests="1" failures="0" errors="1"`, "did not start"} {
		if !strings.Contains(string(junit), want) {
			t.Errorf("junit.xml lacks %s:\n%s", want, junit)
		}
	}
	again, err := run.Judge(filepath.Join(f.Out, "crash"))
	if err != nil || again.Verdict.Exit() != verdict.ExitInconclusive || again.Verdict.Partial {
		t.Errorf("judged again: %+v, %v", again.Verdict, err)
	}
}
