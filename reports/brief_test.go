package reports

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func summarised(t *testing.T, runs ...verdict.Run) string {
	t.Helper()
	var b bytes.Buffer
	for _, run := range runs {
		if err := terminal.WriteResult(&b, terminal.Terminal{}, run); err != nil {
			t.Fatal(err)
		}
	}
	if err := terminal.WriteSummary(&b, terminal.Terminal{}, runs...); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTheSummaryShowsEveryKindOfRunAsBefore(t *testing.T) {
	for name, run := range samples() {
		compare(t, name+".summary.txt", summarised(t, run))
	}
	compare(t, "several.summary.txt", summarised(t, violatedRun(), cleanRun(), inconclusiveRun()))
}

func TestARunThatPassesIsSummarisedInFewLines(t *testing.T) {
	runs := []verdict.Run{cleanRun(), cleanRun(), cleanRun(), cleanRun(), cleanRun(), cleanRun(), cleanRun(), cleanRun()}
	if lines := strings.Count(summarised(t, runs...), "\n"); lines > 20 {
		t.Errorf("%d lines for eight scenarios", lines)
	}
}

// The same keys were executed twice, and so answered with two results: a reader looks for one mistake.
func TestOneMistakeIsReportedOnce(t *testing.T) {
	run := violatedRun()
	for i := range run.Verdict.Findings {
		if f := &run.Verdict.Findings[i]; f.Invariant == "money-conserved" {
			f.Cause = "at-most-once"
		}
	}
	other := run
	other.Scenario = "storm"
	list := model.GroupByMistake(run, other)
	if len(list) != 1 || len(list[0].Scenarios) != 2 || strings.Join(list[0].Also, " ") != "money-conserved" {
		t.Errorf("%d mistakes: %+v", len(list), list)
	}
}

type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, errors.New("full") }

func TestASummaryThatCannotBeWrittenIsAnError(t *testing.T) {
	if terminal.WriteSummary(failingWriter{}, terminal.Terminal{}, cleanRun()) == nil || terminal.WriteResult(failingWriter{}, terminal.Terminal{}, cleanRun()) == nil {
		t.Error("no error")
	}
}
