package terminal

import (
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// explained is how many reasons a summary gives in full.
const explained = 2

// optionalChecks counts the checks that need more lines in the target file.
func optionalChecks(list []model.LeftOutGroup) string {
	checks := 0
	for _, u := range list {
		checks += len(u.Names)
	}
	return wording.CountOf(checks, "optional check", "optional checks") + "; the report says what to add to the target file."
}

// WriteNotJudged writes what none of the runs has judged although another line in the target file would let it, once for each reason.
func WriteNotJudged(w io.Writer, t Terminal, runs ...verdict.Run) error {
	p := NewPrinter(t)
	runs = model.EscapeRuns(runs)
	p.notJudged(runs)
	p.Coverage(runs)
	return p.write(w)
}

// NotRun is a scenario that was left out.
type NotRun struct{ Scenario, Why string }

// WriteNotRun writes why scenarios were left out, once for each reason.
func WriteNotRun(w io.Writer, t Terminal, list []NotRun) error {
	p := NewPrinter(t)
	var reasons []model.LeftOutGroup
	for _, s := range list {
		reasons = model.AddLeftOut(reasons, s.Scenario, s.Why)
	}
	for _, u := range reasons {
		p.paragraph(faint, "Not run: ", model.EscapeLine(strings.Join(u.Names, ", ")+": "+u.Why))
	}
	return p.write(w)
}

func (p *Printer) notJudged(runs []verdict.Run) {
	for _, u := range model.NotJudged(runs...) {
		p.paragraph(faint, "Not checked: ", u.String())
	}
}
