// Package conform runs idemstorm conformance, and prints and saves its result.
package conform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/cmd/internal/conformance"
	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/seed"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Options are the flags of `conformance`.
type Options struct {
	targetfile.Selection
	Out, BinDir string
	Quiet, JSON bool
}

// Run tests the service at the URL of the request, or else that of the target file.
func Run(ctx context.Context, w io.Writer, f Options, request conformance.Request) (err error) {
	if request.URL == "" {
		if err = f.Choose(false); err == nil {
			err = f.Load()
		}
	} else if f.Target, err = request.Target(); err == nil {
		console.LoadedTarget.Store(&f.Target)
		err = f.Target.CheckOwnHosts(f.Owned)
	}
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	tidy, err := resultdir.Make(f.Out, f.Target)
	if err != nil {
		return err
	}
	defer tidy()
	if request.URL+f.File == "" {
		targetfile.AnnounceBundled(w, f.Bundled, f.Quiet || f.JSON)
	}
	postgres, err := f.OpenPostgres(ctx, "", f.BinDir)
	if err != nil {
		return exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	}
	dir, err := tempdir.New("idemstorm-conformance-")
	if err != nil {
		return errors.Join(fmt.Errorf("create a directory for the runs: %w", err), postgres.Close())
	}
	show := console.NewProgress(f.Quiet || f.JSON)
	options := conformance.Options{
		Target: f.Target, Seed: seed.New(), Dir: dir.Path, Progress: func(scenario string) run.Progress { return console.NamedPhases(show, scenario) },
	}
	if len(f.Target.LoadHosts()) > 0 {
		options.Limits = loadgen.Limits{Rate: f.Rate, Total: f.Total}
	}
	result, err := conformance.Run(ctx, postgres, options)
	if request.URL != "" && errors.Is(err, service.ErrTargetFile) {
		err = fmt.Errorf("%w; for a URL, these are --body, --header and --method", err)
	}
	if err = errors.Join(err, postgres.Close(), dir.Remove()); err != nil {
		return exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	}
	if f.Out != "" {
		err = reports.SaveConformance(f.Out, result)
	}
	switch {
	case f.JSON:
		err = errors.Join(err, console.PrintJSON(w, result))
	case f.Quiet:
		fmt.Fprintln(w, result.Sentence())
	default:
		err = errors.Join(err, terminal.WriteConformanceText(w, console.Terminal(), result))
		if f.Out != "" {
			fmt.Fprintf(w, "\nReport: %s\n", filepath.Join(f.Out, model.IndexFile))
		}
	}
	if err == nil && result.Exit() != verdict.ExitHeld {
		err = exitcode.With(result.Exit(), exitcode.ErrShown)
	}
	return err
}
