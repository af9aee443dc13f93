package compare

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// IsBench reports whether a directory holds a benchmark.
func IsBench(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, bench.File))
	return err == nil
}

// Benchmarks compares two benchmarks, and applies the gates.
func Benchmarks(stdout io.Writer, f Options, before, after string) error {
	limits := f.limits
	a, errA := bench.Load(before)
	b, errB := bench.Load(after)
	if err := errors.Join(errA, errB); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	switch {
	case (a.Service == nil) != (b.Service == nil):
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("compare: only one of %s and %s was measured with --target; name two of one kind", before, after))
	case a.Service != nil:
		return compareServices(stdout, f, *a.Service, *b.Service, limits)
	}
	c := bench.Compare(a, b, limits)
	if len(c.Changes) == 0 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("compare: %s and %s have no cell in common; run both benchmarks with the same grid", before, after))
	}
	var err error
	if f.JSON {
		e := json.NewEncoder(stdout)
		e.SetIndent("", "  ")
		err = e.Encode(c)
	} else {
		err = terminal.WriteBenchComparison(stdout, console.Terminal(), c)
	}
	if err != nil {
		return err
	}
	switch gated, worst := c.GateStatus(); {
	case gated && worst == result.Violated:
		return exitcode.With(verdict.ExitGate, exitcode.ErrShown)
	case gated && worst == result.Inconclusive:
		return exitcode.With(verdict.ExitInconclusive, exitcode.ErrShown)
	}
	return nil
}

func compareServices(stdout io.Writer, f Options, before, after bench.Service, limits bench.Limits) (err error) {
	changes := bench.CompareServices(before, after, limits.P99)
	switch {
	case limits.Throughput != nil:
		return exitcode.With(verdict.ExitUsage, errors.New("--max-throughput-regression: applies to the bundled strategies; for a service, use bench claim --baseline"))
	case len(changes) == 0:
		return exitcode.With(verdict.ExitUsage, errors.New("compare: a benchmark lacks the stage latency; run it again without --only"))
	case f.JSON:
		e := json.NewEncoder(stdout)
		e.SetIndent("", "  ")
		err = e.Encode(map[string]any{"changes": changes})
	default:
		err = terminal.WriteServiceComparison(stdout, console.Terminal(), before, after, changes)
	}
	switch status := changes[0].Gate.Status; { // of first requests
	case err != nil:
		return err
	case status == result.Violated:
		return exitcode.With(verdict.ExitGate, exitcode.ErrShown)
	case status == result.Inconclusive:
		return exitcode.With(verdict.ExitInconclusive, exitcode.ErrShown)
	}
	return nil
}
