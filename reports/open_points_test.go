package reports

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestADoubtOfSeveralScenariosIsPrintedOnce(t *testing.T) {
	doubted := func(name string) verdict.Run {
		return verdict.Run{Scenario: name, Verdict: verdict.Verdict{Doubts: []string{"the stock has run out"}}}
	}
	var out strings.Builder
	if err := terminal.WriteSummary(&out, terminal.Terminal{Width: 100}, doubted("race"), doubted("storm")); err != nil {
		t.Fatal(err)
	}
	if text := out.String(); strings.Count(text, "run out") != 1 || !strings.Contains(text, "? race, storm: the stock has run out") {
		t.Error(text)
	}
}
