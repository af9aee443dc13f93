package compare

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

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
		return compareRoutes(stdout, f, a, b, limits)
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

// compareRoutes compares the first routes, and each further one that both benchmarks have.
func compareRoutes(stdout io.Writer, f Options, a, b bench.Result, limits bench.Limits) (err error) {
	if limits.Throughput != nil {
		return exitcode.With(verdict.ExitUsage, errors.New("--max-throughput-regression: applies to the bundled strategies; for a service, use bench claim --baseline"))
	}
	var codes []int
	document, further := map[string]any{}, map[string]any{}
	for i, after := range b.Routes() {
		route := after.Service.Targets[0].Route
		at := slices.IndexFunc(a.Routes(), func(r bench.Result) bool { return r.Service.Targets[0].Route == route })
		if at < 0 && i > 0 {
			continue
		}
		before := a.Routes()[max(at, 0)]
		changes := bench.CompareServices(*before.Service, *after.Service, limits.P99)
		if len(changes) == 0 {
			return exitcode.With(verdict.ExitUsage, errors.New("compare: a benchmark lacks the stage latency; run it again without --only"))
		}
		codes = append(codes, gateExits[changes[0].Gate.Status]) // of first requests
		switch {
		case !f.JSON:
			err = errors.Join(err, terminal.WriteServiceComparison(stdout, console.Terminal(), *before.Service, *after.Service, changes))
		case i == 0:
			document["changes"] = changes
		default:
			further[route], document["further_routes"] = changes, further
		}
	}
	if f.JSON {
		e := json.NewEncoder(stdout)
		e.SetIndent("", "  ")
		err = e.Encode(document)
	}
	if code := bench.Worst(codes...); err == nil && code != verdict.ExitHeld {
		return exitcode.With(code, exitcode.ErrShown)
	}
	return err
}

var gateExits = map[result.Status]int{result.Violated: verdict.ExitGate, result.Inconclusive: verdict.ExitInconclusive}
