// Package explorer runs idemstorm explore, and prints and saves its result.
package explorer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Run searches orders, crash points or pairs, or replays a schedule, and prints and saves the result.
func Run(ctx context.Context, w io.Writer, f Options) error {
	var saved *schedule.Schedule
	if f.Replay != "" {
		var err error
		if saved, err = schedule.Load(f.Replay); err != nil {
			return exitcode.With(verdict.ExitUsage, err)
		}
		f.Target = cmp.Or(f.Target, search.TargetOf(saved, f.Replay))
		if saved.Setup["target"] != "" { // the schedule may be saved again, in another directory
			if saved.Setup["target"], err = filepath.Abs(f.Target); err != nil {
				return err
			}
		}
	}
	if err := f.complete(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	tidy, err := resultdir.Make(f.Out, f.Setup.Target)
	if err != nil {
		return err
	}
	defer tidy()
	if saved != nil {
		f.Setup = f.Setup.FromSetup(saved.Setup)
	}
	if f.Target == "" {
		targetfile.AnnounceBundled(w, f.AsksForBundled(), f.Quiet || f.JSON)
	}
	f.show = console.NewProgress(f.Quiet || f.JSON)
	f.show.Phase("start", 0)
	if f.Workers > 0 || f.Queue != "" {
		code, err := exploreOrders(ctx, w, f.exploreShared, f)
		if err == nil && code != 0 {
			err = exitcode.ErrShown
		}
		return exitcode.With(cmp.Or(code, verdict.ExitUnreachable), err)
	}
	x, clean, err := exploration.OpenTemporaryExploration(ctx, f.Setup)
	f.show.Done()
	if err != nil {
		return exitcode.StoppedOr(ctx, exitcode.With(verdict.ExitUnreachable, err))
	}
	code, err := 0, error(nil)
	switch {
	case saved != nil:
		code, err = replaySchedule(ctx, w, x, saved, f)
	case f.CrashPoints:
		code, err = exploreCrashes(ctx, w, x, f)
	case f.AllPairs:
		code, err = explorePairs(ctx, w, x, f)
	default:
		f.show.Phase("orders", 0)
		code, err = exploreOrders(ctx, w, func(ctx context.Context, search explore.Options) (schedule.Result, error) {
			return exploreInTime(ctx, x, search)
		}, f)
	}
	if err := errors.Join(err, clean()); err != nil {
		return exitcode.StoppedOr(ctx, exitcode.With(verdict.ExitUnreachable, err))
	}
	if code != 0 {
		return exitcode.With(code, exitcode.ErrShown)
	}
	return nil
}

// writeAlerts saves alerts for code scanning beside the report, and shows them on GitHub's pages.
func (f Options) writeAlerts(alerts []model.Alert) error {
	if f.Out == "" {
		return console.ShowAlerts(alerts)
	}
	return errors.Join(reports.SaveSARIF(f.Out, "explore", alerts), console.ShowAlerts(alerts))
}

func printReportPath(w io.Writer, dir string) error {
	if dir == "" {
		return nil
	}
	_, err := fmt.Fprintf(w, "\nReport: %s\n", filepath.Join(dir, model.HTMLFile))
	return err
}

// replaySchedule runs a saved schedule again, or the orders around it if the server sends other statements now.
func replaySchedule(ctx context.Context, w io.Writer, x *exploration.Exploration, s *schedule.Schedule, f Options) (code int, err error) {
	again, err := x.Replay(ctx, s)
	again = service.Redact(f.Setup.Target, again)
	switch {
	case err != nil:
		return 0, err
	case f.JSON && again.Around != nil:
		err = console.PrintJSON(w, again.Around)
	case f.JSON:
		err = console.PrintJSON(w, again.Schedule)
	default:
		err = terminal.WriteReplay(w, again.Schedule, again.Changed, again.Around)
	}
	return again.Exit(), err
}
