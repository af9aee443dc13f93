package suite

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Merge judges the shares of a load as one run. args are their directories, and perhaps a target file.
func Merge(ctx context.Context, stdout io.Writer, f Options, args []string) error {
	dirs, err := f.TakeArgument(args)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	f.TakeDefault()
	if err := f.Load(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	tidy, err := resultdir.Default(&f.Out, time.Now(), "", f.Target)
	if err != nil {
		return err
	}
	defer tidy()
	out := newOutput(stdout, f)
	found, err := filepath.Glob(filepath.Join(dirs[0], "*", verdict.File))
	if err != nil || len(found) == 0 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("%s: it holds no run; name the --out of each share", dirs[0]))
	}
	loads, _, err := f.loads(ctx, "") // nothing is recorded
	if err != nil {
		return err
	}
	var runs []verdict.Run
	for _, path := range found {
		name := filepath.Base(filepath.Dir(path))
		var shares []string
		for _, dir := range dirs {
			shares = append(shares, filepath.Join(dir, name))
		}
		sent, _ := scenarios.Load(filepath.Join(dirs[0], name, run.FileScenario)) // Merge reports the error
		run, err := run.Merge(ctx, run.Options{Target: loads[ownLoad(sent, loads)].Target, Dir: filepath.Join(out.dir, name), Progress: out.progress(name)}, shares)
		if err != nil {
			return exitcode.With(verdict.ExitUsage, exitcode.ByCause(err))
		}
		runs = append(runs, run)
		if err := out.scenario(run); err != nil {
			return err
		}
	}
	if err := out.finish(runs); err != nil {
		return err
	}
	return exitcode.OfRuns(runs)
}
