package explorer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// explorePairs explores every pair of endpoints. Each gets a report of its own below that of the list.
func explorePairs(ctx context.Context, w io.Writer, x *exploration.Exploration, f Options) (code int, err error) {
	f.Search.Progress = func(explore.Progress) { f.show.Add(1) }
	pairs, err := x.ExplorePairs(ctx, f.Search, func(endpoints []string) { f.show.Phase(strings.Join(endpoints, " and "), 0) })
	f.show.Done()
	if err != nil && !errors.Is(err, context.Canceled) {
		return 0, err
	}
	pairs = service.Redact(f.Setup.Target, pairs)
	pairs.Command, err = f.Command, nil
	var alerts []model.Alert
	for i := range pairs.Pairs {
		p := &pairs.Pairs[i]
		p.Result.Terms = f.terms()
		p.Result.Command = strings.Replace(f.Command, "--all-pairs", "--requests "+shellescape.Quote(strings.Join(p.Endpoints, ",")), 1)
		if f.Out != "" {
			p.Dir = strings.Join(p.Endpoints, "+")
			dir := filepath.Join(f.Out, p.Dir)
			if p.Result.Schedule != nil {
				p.Result.Reproduce = "idemstorm explore --replay " + shellescape.Quote(filepath.Join(dir, reports.ScheduleFile))
			}
			err = errors.Join(err, reports.SaveExploration(dir, p.Result))
		}
		alerts = append(alerts, model.ExplorationAlerts(f.Target, p.Result)...)
	}
	if f.Out != "" {
		err = errors.Join(err, reports.SaveResult(f.Out, pairs), reports.SavePairsHTML(f.Out, pairs))
	}
	err = errors.Join(err, f.writeAlerts(alerts))
	switch {
	case f.JSON:
		return pairs.Exit(), errors.Join(err, console.PrintJSON(w, pairs))
	case f.Quiet:
		_, printed := fmt.Fprintln(w, pairs.Sentence())
		return pairs.Exit(), errors.Join(err, printed)
	}
	err = errors.Join(err, terminal.WritePairs(w, pairs))
	if worst := pairs.Pairs; len(worst) > 0 && worst[0].Result.Schedule != nil {
		fmt.Fprintf(w, "\nThe worst one:\n\n")
		err = errors.Join(err, terminal.WriteSchedule(w, worst[0].Result.Schedule))
		fmt.Fprintf(w, "\nExplore it again: %s\n", worst[0].Result.Command)
	}
	return pairs.Exit(), errors.Join(err, printReportPath(w, f.Out))
}
