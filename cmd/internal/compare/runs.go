package compare

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/rejudge"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/reports"
)

// Runs compares two run directories, or the runs with the same name in two directories.
func Runs(stdout io.Writer, f Options, a, b string) error {
	if f.Noise < 0 || f.Noise > 10 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--noise: %g is not a share between 0 and 10", f.Noise))
	}
	var pairs [][2]string
	if IsRun(a) && IsRun(b) {
		pairs = [][2]string{{a, b}}
	} else {
		entries, err := os.ReadDir(b)
		if err != nil {
			return exitcode.With(verdict.ExitUsage, fmt.Errorf("compare: %w", err))
		}
		for _, e := range entries {
			if x, y := filepath.Join(a, e.Name()), filepath.Join(b, e.Name()); IsRun(x) && IsRun(y) {
				pairs = append(pairs, [2]string{x, y})
			}
		}
	}
	stages, err := compareStages(a, b)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if len(pairs)+len(stages) == 0 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("compare: %s and %s are not run directories, and have no runs with the same name; name two directories that contain a %s", a, b, verdict.File))
	}

	gated := f.limits.P99 != nil || f.limits.Throughput != nil
	if gated && len(pairs) == 0 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("compare: %s and %s have no scenario in common, so there is no latency for a gate; compare two results of idemstorm run", a, b))
	}

	var list []verdict.Comparison
	for _, p := range pairs {
		c, err := f.comparePair(p[0], p[1])
		if err != nil {
			return exitcode.With(verdict.ExitUsage, err)
		}
		list = append(list, c)
	}
	all := reports.TestComparison{Stages: stages, Runs: list}
	if f.Out != "" {
		tidy, err := resultdir.Make(f.Out)
		if err != nil {
			return err
		}
		defer tidy()
		if err := all.Save(f.Out); err != nil {
			return err
		}
	}
	if err := all.WriteText(stdout, console.Terminal()); err != nil {
		return err
	}
	if code := all.Exit(); code != verdict.ExitHeld {
		return exitcode.With(code, exitcode.ErrShown)
	}
	if missing := runsOnlyIn(a, b); gated && len(missing) > 0 {
		return exitcode.With(verdict.ExitInconclusive, fmt.Errorf("%s has no run of %s, so the gates could not be judged there", b, strings.Join(missing, ", ")))
	}
	return nil
}

// runsOnlyIn names the runs below a that b lacks.
func runsOnlyIn(a, b string) (names []string) {
	entries, _ := os.ReadDir(a) // its runs were read
	for _, e := range entries {
		if IsRun(filepath.Join(a, e.Name())) && !IsRun(filepath.Join(b, e.Name())) {
			names = append(names, e.Name())
		}
	}
	return names
}

// IsRun reports whether a directory holds the run of one scenario.
func IsRun(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, verdict.File))
	return err == nil
}

func (f Options) comparePair(a, b string) (verdict.Comparison, error) {
	x, errA := ReadSide(a)
	y, errB := ReadSide(b)
	if err := errors.Join(errA, errB); err != nil {
		return verdict.Comparison{}, err
	}
	if x.Run.Scenario != y.Run.Scenario {
		return verdict.Comparison{}, fmt.Errorf("compare: %s ran %s and %s ran %s; only runs of one scenario can be compared", a, x.Run.Scenario, b, y.Run.Scenario)
	}
	if f.Same == "" {
		return verdict.CompareWithin(x, y, nil, f.Noise, f.limits.P99, f.limits.Throughput), nil
	}

	// --same is another run of the first server, or a directory with a run of the same name.
	dir := f.Same
	if !IsRun(dir) {
		dir = filepath.Join(dir, filepath.Base(a))
	}
	same, err := ReadSide(dir)
	if err != nil {
		return verdict.Comparison{}, fmt.Errorf("--same: %w", err)
	}
	if same.Run.Scenario != x.Run.Scenario || same.Run.Subject != x.Run.Subject {
		return verdict.Comparison{}, fmt.Errorf("--same: %s ran %s on %s, but %s ran %s on %s; name another run of the same scenario and server",
			dir, same.Run.Scenario, same.Run.Subject, a, x.Run.Scenario, x.Run.Subject)
	}
	return verdict.CompareWithin(x, y, &same, f.Noise, f.limits.P99, f.limits.Throughput), nil
}

// ReadSide checks a run again. If its latencies are unreadable, the comparison reports that.
func ReadSide(dir string) (verdict.Side, error) {
	run, err := run.Judge(dir)
	if err != nil {
		return verdict.Side{}, err
	}
	return SideOf(dir, run), nil
}

// SideOf adds the latencies in its directory to a run.
func SideOf(dir string, r verdict.Run) verdict.Side {
	s := verdict.Side{Name: dir, Run: r}
	if set, err := stats.ReadLog(filepath.Join(dir, run.FileLatency)); err == nil && run.Intact(dir, r, run.FileLatency) {
		s.Latency = set
	}
	return s
}

// compareStages compares two tests stage by stage. It returns nil for other directories.
func compareStages(a, b string) (combined.Comparison, error) {
	if !rejudge.IsTest(a) || !rejudge.IsTest(b) {
		return nil, nil
	}
	before, errA := stages.RejudgeAsRun(a)
	after, errB := stages.RejudgeAsRun(b)
	return combined.Compare(before.Result, after.Result), errors.Join(errA, errB)
}
