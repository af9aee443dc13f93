package selftest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
)

// runList runs the named services of a list, or all, and prints a table at the end.
func (f ZooOptions) runList(ctx context.Context, stdout io.Writer, names []string) error {
	if f.Target != "" || f.All {
		return exitcode.With(verdict.ExitUsage, errors.New("--list: the list names the target files and the scenarios; remove --target and --all"))
	}
	list, err := trials.LoadList(f.List)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	chosen, err := list.Trials(names, f.Runs, f.Seed)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	bar := console.NewProgress(f.Quiet || f.JSON)
	started := time.Now()
	var results []trials.Result
	err = withRunner(ctx, f.Out, f.Parallel, testbed.PostgresOptions{DSN: f.DSN, BinDir: f.BinDir}, func(runner *trials.Runner) error {
		runner.KeepGoing = true
		bar.Phase("trials", int64(len(chosen)))
		defer bar.Done()
		return runner.Run(ctx, chosen, func(r trials.Result) error {
			bar.Add(1)
			results = append(results, r)
			if !f.JSON {
				return nil
			}
			return json.NewEncoder(stdout).Encode(resultJSON(r))
		})
	})
	summaries := trials.Summarize(chosen, results)
	if !f.JSON {
		err = errors.Join(err, writeTrials(stdout, summaries, f.Quiet, time.Since(started)))
	}
	if err != nil {
		return err
	}
	count := map[trials.Outcome]int{}
	for _, s := range summaries {
		count[s.Worst.Outcome()]++
	}
	switch {
	case count[trials.Missed]+count[trials.Accused] > 0:
		return exitcode.With(verdict.ExitViolated, exitcode.ErrShown)
	case count[trials.Failed] > 0:
		return exitcode.With(verdict.ExitUnreachable, exitcode.ErrShown)
	case count[trials.Inconclusive] > 0:
		return exitcode.With(verdict.ExitInconclusive, exitcode.ErrShown)
	}
	return nil
}

func resultJSON(r trials.Result) map[string]any {
	out := map[string]any{
		"service": r.Name, "method": r.Method(), "expect": r.Invariant, "outcome": r.Outcome(), "violated": r.Violated, "seed": r.Seed,
		"took_ns": r.Took, "tries": r.Tries, "doubts": r.Doubts, "reproduce": r.Again,
	}
	if r.Err != nil {
		out["error"] = console.OneLine(r.Err)
	}
	return out
}

var outcomeMarks = map[trials.Outcome]string{
	trials.Clean: "✓ clean  ", trials.Caught: "✓ caught ", trials.Inconclusive: "? open   ", trials.Failed: "✗ FAILED ", trials.Missed: "✗ MISSED ", trials.Accused: "✗ ACCUSED",
}

// writeTrials prints a line for each service and scenario, what went wrong, and the totals.
func writeTrials(w io.Writer, summaries []trials.Summary, quiet bool, took time.Duration) error {
	width, runs := 0, 0
	for _, s := range summaries {
		width, runs = max(width, len(s.Worst.Name)), runs+s.Runs
	}
	count := map[trials.Outcome]int{}
	var text strings.Builder
	for _, s := range summaries {
		r := s.Worst
		outcome := r.Outcome()
		count[outcome]++
		good := outcome == trials.Clean || outcome == trials.Caught
		if good && quiet {
			continue
		}
		line := fmt.Sprintf("%s %-*s  %-12s  %-20s", outcomeMarks[outcome], width, r.Name, r.Method(), r.Invariant)
		if s.Runs > 1 {
			line += fmt.Sprintf("  %d of %d", s.Good, s.Runs)
		}
		fmt.Fprintln(&text, strings.TrimRight(line, " "))
		if good {
			continue
		}
		var details []string
		switch {
		case r.Err != nil:
			details = append(details, console.OneLine(r.Err))
		case outcome == trials.Missed && len(r.Violated) == 0:
			details = append(details, "no invariant failed")
		case outcome == trials.Missed:
			details = append(details, "failed instead: "+strings.Join(r.Violated, ", "))
		case outcome == trials.Accused:
			details = append(details, "failed: "+strings.Join(r.Violated, ", "))
		}
		details = append(append(details, r.Sentences...), r.Doubts...)
		if r.Because != "" {
			details = append(details, "what is wrong: "+r.Because)
		}
		for _, detail := range append(details, "reproduce: "+r.Again) {
			fmt.Fprintln(&text, "          "+strings.Join(strings.Fields(detail), " "))
		}
	}
	fmt.Fprintf(&text, "\ncaught %d, missed %d, clean %d, falsely accused %d", count[trials.Caught], count[trials.Missed], count[trials.Clean], count[trials.Accused])
	for _, rest := range []trials.Outcome{trials.Inconclusive, trials.Failed} {
		if count[rest] > 0 {
			fmt.Fprintf(&text, ", %s %d", rest, count[rest])
		}
	}
	fmt.Fprintf(&text, "; runs %d, in %v\n", runs, took.Round(time.Second))
	_, err := io.WriteString(w, text.String())
	return err
}
