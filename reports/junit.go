package reports

import (
	"io"

	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/junit"
)

// WriteJUnit writes one test suite per run, with one test case per invariant, one per gate, and one for the validity of the run
// itself, so that a run in doubt does not pass. A violation is a failure with the counterexamples as its text, an inconclusive invariant is
// an error, and one that was not judged is skipped. The validity case has the time of the whole run.
func WriteJUnit(w io.Writer, runs ...verdict.Run) error { return junit.WriteJUnit(w, runs...) }
