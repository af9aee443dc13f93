package explorer

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func exploreCrashes(ctx context.Context, w io.Writer, x *exploration.Exploration, f Options) (code int, err error) {
	f.show.Phase("learn the statements", 0)
	total := 0
	f.Crash.Progress = func(done, of int) {
		if of != total { // it grows when the points of a job are found
			total = of
			f.show.Phase("crash points", int64(of))
			f.show.Add(int64(done - 1))
		}
		f.show.Add(1)
	}
	if f.Search.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, f.Search.Time)
		defer cancel()
		ctx, f.Crash.Every = testbed.WithPromptEnd(ctx), true
	}
	result, err := x.Crash(ctx, f.Crash)
	f.show.Done()
	if err != nil {
		return 0, err
	}
	result = service.Redact(f.Setup.Target, result)
	result.Command, result.Terms = f.Command, f.terms()
	if f.Out != "" {
		if err = reports.SaveResult(f.Out, result); err == nil {
			err = reports.SaveCrashHTML(f.Out, result)
		}
	}
	err = errors.Join(err, f.writeAlerts(model.CrashAlerts(f.Target, result)))
	switch {
	case f.JSON:
		return result.Exit(), errors.Join(err, console.PrintJSON(w, result))
	case f.Quiet:
		_, printed := fmt.Fprintln(w, result.Sentence())
		return result.Exit(), errors.Join(err, printed)
	}
	return result.Exit(), errors.Join(err, terminal.WriteCrashes(w, result), printReportPath(w, f.Out))
}
