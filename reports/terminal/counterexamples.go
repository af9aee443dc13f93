package terminal

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
)

// WriteTestFailure writes the message of a failed test: the verdict, the command that reproduces it, and the smallest counterexample of each
// violated invariant with its operations and rows. It does not end in an empty line.
func WriteTestFailure(w io.Writer, t Terminal, run verdict.Run) error {
	p := NewPrinter(t)
	run = model.EscapeRuns([]verdict.Run{run})[0]
	p.lead(run)
	for _, f := range run.Verdict.Findings {
		p.violations(run, f)
	}
	if _, err := io.WriteString(w, strings.TrimRight(p.Text.String(), "\n")); err != nil {
		return fmt.Errorf("write counterexamples: %w", err)
	}
	return nil
}
