package sarif

import (
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// WriteTest writes the test of one route.
func WriteTest(w io.Writer, v model.Test) error {
	warnings := terminal.ReviewLines(v)
	if len(v.Untested) > 0 {
		warnings = append(warnings, v.UntestedLine())
	}
	return writeReport(w, "test", v.Alerts(), asWarnings(append(warnings, v.Unnamed...)), isFinished(v))
}

// WriteRoutes has a result for each finding, and a notification for each route without one. A route that lacks its
// verdict keeps the analysis from being successful, also beside a finding, since its alerts would close.
func WriteRoutes(w io.Writer, v model.Routes) error {
	notes := asWarnings(append(terminal.ReviewLines(v.Test), v.Unnamed...))
	finished := v.Exit != verdict.ExitInconclusive
	for _, l := range v.Lines {
		isCutShort := v.Exit == verdict.ExitViolated && l.Own != nil && l.Status != result.NotJudged && wasCutShort(*l.Own)
		if isCutShort || l.Status == result.Inconclusive {
			finished = false
		}
		if level := map[result.Status]string{result.Held: "note", result.NotJudged: "note", result.Inconclusive: "warning"}[l.Status]; level != "" {
			notes = append(notes, sarifNotification{level, SarifMessage(l.Title + ": " + l.Story())})
		}
	}
	return writeReport(w, "test", v.Alerts(), notes, finished)
}

// WriteRuns writes the runs of scenarios.
func WriteRuns(w io.Writer, runs []verdict.Run) error {
	isOpen := func(r verdict.Run) bool { return r.Verdict.Interrupted || r.Verdict.Exit() == verdict.ExitInconclusive }
	return writeReport(w, "run", model.RunAlerts(runs...), nil, len(runs) > 0 && !slices.ContainsFunc(runs, isOpen))
}

// isFinished is also true for a test that has stopped at its first finding, which would otherwise never be an alert.
func isFinished(v model.Test) bool {
	return v.Exit != verdict.ExitInconclusive && (v.Exit != verdict.ExitViolated || !wasCutShort(v))
}

// wasCutShort reports whether a signal has ended a stage. Without a verdict, the time or an error counts too.
func wasCutShort(v model.Test) bool {
	isOpen := v.Exit == verdict.ExitInconclusive
	cuts := func(q result.Question) bool {
		return q.Kind == result.Interrupted || isOpen && (q.Kind == result.TimeOver || q.Kind == result.Unfinished)
	}
	return slices.ContainsFunc(v.Rows, func(row model.StageRow) bool {
		return row.NotRun == string(result.Interrupted) || isOpen && row.OutOfTime || slices.ContainsFunc(row.Questions, cuts)
	})
}
