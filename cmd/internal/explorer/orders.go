package explorer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// lastSchedule is how long after --time the schedule under way may still take.
const lastSchedule = 8 * time.Second

// exploreInTime searches, and then goes on with one process, unless --time has ended the search without a verdict.
func exploreInTime(ctx context.Context, x *exploration.Exploration, search explore.Options) (schedule.Result, error) {
	limited := ctx
	if search.Time > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, search.Time+lastSchedule)
		defer cancel()
	}
	result, err := x.Explore(limited, search)
	switch {
	case limited.Err() != nil && ctx.Err() == nil:
		result.Open, result.Complete = schedule.AddNew(result.Open, explore.StoppedAt(search.Time)), false
		return result, nil
	case err != nil:
		return result, err
	case search.Time > 0 && result.Took > search.Time && result.Exit() == verdict.ExitInconclusive:
		return result, nil
	}
	return x.Further(ctx, search, result)
}

// exploreShared explores with other processes.
func (f Options) exploreShared(ctx context.Context, search explore.Options) (result schedule.Result, err error) {
	if f.Out != "" { // the facts stay with the workers, and those of an earlier exploration do not belong to this result
		if err := os.RemoveAll(filepath.Join(f.Out, rig.FileFacts)); err != nil {
			return result, err
		}
	}
	f.show.Phase("wait for a worker", 0)
	if f.Workers > 0 {
		command := func(dsn string) []string {
			args := []string{"worker", "--queue", dsn, "--pg-bin", f.Setup.BinDir}
			if f.Target != "" {
				args = append(args, "--target", f.Target)
			}
			return args
		}
		running, fail := context.WithCancelCause(ctx)
		defer fail(nil)
		local, failed := queue.StartLocal(running, f.Workers, f.Setup.BinDir, command, fail)
		if failed != nil {
			return result, failed
		}
		defer func() { err = errors.Join(err, local.Close()) }()
		ctx, f.Queue = running, local.DSN
	}
	return workers.Explore(ctx, f.Queue, f.Setup, search, func() { f.show.Phase("orders", 0) })
}

// exploreOrders explores, and shows the result.
func exploreOrders(ctx context.Context, w io.Writer, search func(context.Context, explore.Options) (schedule.Result, error), f Options) (code int, err error) {
	shown := 0
	f.Search.Progress = func(p explore.Progress) {
		played := p.Schedules + p.Redundant
		f.show.Add(int64(played - shown))
		shown = played
	}
	result, err := search(ctx, f.Search)
	f.show.Done()
	if err != nil && !errors.Is(err, context.Canceled) {
		return 0, err
	}
	if result.Terms = f.terms(); ctx.Err() != nil && result.Exit() == 0 { // perhaps while one process got all requests
		result.Open, result.Complete = schedule.AddNew(result.Open, "interrupted"), false
	}
	result = service.Redact(f.Setup.Target, result)
	result.Command = f.Command
	var saved error
	if f.Out != "" {
		if result.Schedule != nil {
			result.Reproduce = "idemstorm explore --replay " + shellescape.Quote(filepath.Join(f.Out, reports.ScheduleFile))
		}
		saved = reports.SaveExploration(f.Out, result)
	}
	if f.Export != "" && result.Schedule != nil {
		saved = errors.Join(saved, exportSchedule(f.Export, result.Schedule))
	}
	saved = errors.Join(saved, f.writeAlerts(model.ExplorationAlerts(f.Target, result)))
	code = result.Exit()

	switch {
	case f.JSON:
		return code, errors.Join(saved, console.PrintJSON(w, result))
	case f.Quiet:
		_, err := fmt.Fprintln(w, result.Sentence())
		return code, errors.Join(saved, err)
	}
	if err := terminal.WriteOrders(w, result); err != nil {
		return code, errors.Join(saved, err)
	}
	if f.Export != "" && result.Schedule != nil {
		fmt.Fprintf(w, "\nRegression test: %s\n", f.Export)
	}
	if result.Reproduce != "" {
		fmt.Fprintf(w, "\nRun it again: %s\n", result.Reproduce)
	} else if result.Schedule != nil {
		fmt.Fprintf(w, "\nRun it again, and save a report: %s --out found\n", f.Command)
	}
	if code == 0 && f.Target != "" && len(f.Setup.Together) == 0 && f.Setup.Case == rig.Cases[0].Name {
		name := f.Setup.Target.AllEndpoints()[0].Name()
		fmt.Fprintf(w, "\nNext, test a failure at every statement: %[1]s --crash-points\nRun two requests with different keys at once: %[1]s --requests %[2]s,%[2]s\n", f.Command, name)
		if f.Setup.Target.LockLifetime != "" {
			fmt.Fprintf(w, "Not tested: a request that takes longer than its lock lives. To test it: idemstorm run stalled-worker %s\n", f.Target)
		}
	}
	return code, errors.Join(saved, printReportPath(w, f.Out))
}
