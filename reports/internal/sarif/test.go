package sarif

import (
	"io"

	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/model"
	"github.com/idemstorm/idemstorm/reports/internal/terminal"
)

// WriteTest writes the test of one route.
func WriteTest(w io.Writer, v model.Test) error {
	warnings := terminal.ReviewLines(v)
	if len(v.Untested) > 0 {
		warnings = append(warnings, v.UntestedLine())
	}
	return writeReport(w, "test", v.Alerts(), asWarnings(append(warnings, v.Unnamed...)))
}

// WriteRoutes has a result for each finding, and a notification for each route without one.
func WriteRoutes(w io.Writer, v model.Routes) error {
	notes := asWarnings(append(terminal.ReviewLines(v.Test), v.Unnamed...))
	for _, l := range v.Lines {
		if level := map[verdict.Status]string{verdict.Held: "note", verdict.NotJudged: "note", verdict.Inconclusive: "warning"}[l.Status]; level != "" {
			notes = append(notes, sarifNotification{level, SarifMessage(l.Title + ": " + l.Says)})
		}
	}
	return writeReport(w, "test", v.Alerts(), notes)
}
