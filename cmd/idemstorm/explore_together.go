package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/reports"
)

// pairTime bounds the exploration of one pair of --all-pairs.
const pairTime = time.Minute

// takeRequests reads --requests, --keys and --all-pairs.
func (f *exploreFlags) takeRequests(cmd *cobra.Command) error {
	number, err := strconv.Atoi(f.requests)
	switch {
	case f.allPairs && f.requests != "":
		return errors.New("--all-pairs: it names the requests itself; remove --requests")
	case f.allPairs:
		first := f.opts.Target.AllEndpoints()[0].Name()
		f.opts.Together = []string{first, first}
		if f.search.Time == 0 {
			f.search.Time = pairTime
		}
	case f.requests == "":
	case err == nil:
		f.opts.Requests = number
	default:
		f.opts.Together = strings.Split(strings.ReplaceAll(f.requests, " ", ""), ",")
	}
	if f.opts.Keys = harness.KeyUse(f.keys); len(f.opts.Together) == 0 {
		if f.keys != "" {
			return errors.New("--keys: it is for requests to named endpoints; add --requests refund,capture or --all-pairs")
		}
		return nil
	}
	for _, name := range []string{"case", "route", "crash-points"} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s: it cannot be combined with requests to named endpoints; remove one of them", name)
		}
	}
	return nil
}

// explorePairs explores every pair of endpoints. Each gets a report of its own below that of the list.
func explorePairs(ctx context.Context, w io.Writer, x *harness.Exploration, f exploreFlags) (code int, err error) {
	f.search.Progress = func(explore.Progress) { f.show.Add(1) }
	pairs, err := x.ExplorePairs(ctx, f.search, func(endpoints []string) { f.show.Phase(strings.Join(endpoints, " and "), 0) })
	f.show.Done()
	if err != nil && !errors.Is(err, context.Canceled) {
		return 0, err
	}
	pairs = harness.Redact(f.opts.Target, pairs)
	pairs.Command, err = f.command, nil
	var alerts []reports.Alert
	for i := range pairs.Pairs {
		p := &pairs.Pairs[i]
		p.Result.Command = strings.Replace(f.command, "--all-pairs", "--requests "+harness.Quote(strings.Join(p.Endpoints, ",")), 1)
		if f.out != "" {
			p.Dir = strings.Join(p.Endpoints, "+")
			dir := filepath.Join(f.out, p.Dir)
			if p.Result.Schedule != nil {
				p.Result.Reproduce = "idemstorm explore --replay " + harness.Quote(filepath.Join(dir, reports.ScheduleFile))
			}
			err = errors.Join(err, reports.SaveExploration(dir, p.Result))
		}
		alerts = append(alerts, reports.ExplorationAlerts(f.target, p.Result)...)
	}
	if f.out != "" {
		err = errors.Join(err, reports.SaveResult(f.out, pairs), reports.SavePairsHTML(f.out, pairs))
	}
	err = errors.Join(err, f.writeAlerts(alerts))
	switch {
	case f.json:
		return pairs.Exit(), errors.Join(err, printJSON(w, pairs))
	case f.quiet:
		_, printed := fmt.Fprintln(w, pairs.Sentence())
		return pairs.Exit(), errors.Join(err, printed)
	}
	err = errors.Join(err, reports.WritePairs(w, pairs))
	if worst := pairs.Pairs; len(worst) > 0 && worst[0].Result.Schedule != nil {
		fmt.Fprintf(w, "\nThe worst one:\n\n")
		err = errors.Join(err, reports.WriteSchedule(w, worst[0].Result.Schedule))
		fmt.Fprintf(w, "\nExplore it again: %s\n", worst[0].Result.Command)
	}
	return pairs.Exit(), errors.Join(err, printReportPath(w, f.out))
}
