package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

func newZooRecordCommand() *cobra.Command {
	var f zooFlags
	var journal string
	var attempts int
	var short bool
	cmd := &cobra.Command{
		Use:   "record [VARIANT…]",
		Short: "Measure the track record and print it as Markdown",
		Long: `Record runs every variant several times in its scenario, with different seeds. It also runs each with two ordinary clients, to measure how
often they find the bug by luck. This takes long: --journal saves the measurements, and the same command continues after an interruption.

With --list it explores your own services instead, and prints their verdicts, counterexamples and luck rates.`,
		Example: `  idemstorm zoo record --short --runs 2 > track-record.md
  idemstorm zoo record --runs 20 --journal runs/record.jsonl
  idemstorm zoo record --short --list services.yaml > results.md`,
	}
	flags := cmd.Flags()
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the first run; each further run uses the next")
	flags.IntVar(&f.runs, "runs", 20, "runs of each variant, each with its own seed")
	flags.IntVar(&f.parallel, "parallel", 2, "number of variants to run in parallel")
	flags.BoolVar(&short, "short", false, "print one row for each invariant, without luck rates; with --list, no counterexamples")
	flags.StringVar(&journal, "journal", "", "file for the measurements, to continue after an interruption (default: none)")
	flags.StringVar(&f.list, "list", "", "file with your own services, see idemstorm help extending (default: the bundled variants)")
	flags.IntVar(&attempts, "attempts", 200, "with --list: number of plain concurrent attempts on each broken service, to measure how often they find the bug by luck")
	cmd.RunE = func(cmd *cobra.Command, names []string) (err error) {
		ctx := cmd.Context()
		if f.list != "" {
			return f.recordList(ctx, cmd.OutOrStdout(), names, attempts, short)
		}
		variants, chosen, err := f.trials(names)
		if err != nil {
			return err
		}
		measurements, err := trials.OpenJournal(journal)
		if err != nil {
			return exitWith(verdict.ExitUsage, err)
		}
		defer func() { err = errors.Join(err, measurements.Close()) }()
		return withRunner(ctx, "", f.parallel, testbed.PostgresOptions{}, func(runner *trials.Runner) error {
			err := runner.Run(ctx, measurements.Missing(chosen), func(r trials.Result) error {
				fmt.Fprintf(os.Stderr, "%s %s seed %d%s\n", mark(r.Right, true), r.Variant, r.Seed, others(r))
				return measurements.Add(r)
			})
			if err != nil {
				return err
			}
			runner.Short = short
			lines, err := runner.Measure(ctx, measurements, variants, chosen, func(e trials.Entry) {
				if e.Luck != nil {
					fmt.Fprintf(os.Stderr, "luck of %s: %d of %d\n", e.Variant, e.Luck.Hits, e.Luck.Pairs)
				} else {
					fmt.Fprintln(os.Stderr, searchLine(*e.Search))
				}
			})
			if err != nil {
				return err
			}
			record := trials.Record{Runs: f.runs, Seed: f.seed, Searches: trials.Searches, Lines: lines}
			if short {
				return record.WriteShort(cmd.OutOrStdout())
			}
			return record.Write(cmd.OutOrStdout())
		})
	}
	return cmd
}

// recordList explores the named services of a list, or all, and prints the record.
func (f zooFlags) recordList(ctx context.Context, stdout io.Writer, names []string, attempts int, short bool) error {
	list, err := trials.LoadList(f.list)
	if err != nil {
		return exitWith(verdict.ExitUsage, err)
	}
	chosen, err := list.Trials(names, f.runs, f.seed)
	if err != nil {
		return exitWith(verdict.ExitUsage, err)
	}
	chosen = slices.DeleteFunc(chosen, func(t trials.Trial) bool { return t.How != trials.Orders })
	if len(chosen) == 0 {
		return exitWith(verdict.ExitUsage, fmt.Errorf("%s: no service is explored; write explore: true", f.list))
	}
	for i, t := range chosen {
		if t.Seed == f.seed && t.Invariant != "" { // the first run of a broken service
			chosen[i].Attempts = attempts
		}
	}
	var results []trials.Result
	wrong := 0
	err = withRunner(ctx, "", f.parallel, testbed.PostgresOptions{}, func(runner *trials.Runner) error {
		runner.KeepGoing = true
		return runner.Run(ctx, chosen, func(r trials.Result) error {
			results = append(results, r)
			note := strings.Join(append(r.Sentences, r.Doubts...), "; ")
			if r.Err != nil {
				note = oneLine(r.Err)
			}
			if outcome := r.Outcome(); outcome != trials.Clean && outcome != trials.Caught {
				wrong++
			}
			_, err := fmt.Fprintf(os.Stderr, "%s %s: %s\n", outcomeMarks[r.Outcome()], r.Name, note)
			return err
		})
	})
	if err != nil && (ctx.Err() == nil || len(results) == 0) { // after an interruption the page shows the runs that were finished
		return err
	}
	lines, err := trials.NewRaces(chosen, results)
	if err != nil {
		return err
	}
	command := fmt.Sprintf("idemstorm zoo record --list %s --runs %d", f.list, f.runs)
	write := trials.Races.Write
	if short {
		command, write = command+" --short", writeShortRaces
	}
	if err := write(trials.Races{About: list.About, Command: command, Lines: lines}, stdout); err != nil {
		return err
	}
	if wrong > 0 {
		return exitWith(verdict.ExitViolated, fmt.Errorf("%d of %d runs did not end with the right verdict", wrong, len(results)))
	}
	return nil
}

// writeShortRaces writes only a table, which says in words what each counterexample shows.
func writeShortRaces(r trials.Races, w io.Writer) error {
	var page strings.Builder
	fmt.Fprintf(&page, "%s\nGenerated by `%s`. Do not edit. Without `--short`, it also draws each counterexample.\n\n", r.About, r.Command)
	page.WriteString("| service | verdict | runs | schedules | time: median (longest) | luck | known race |\n|---|---|--:|--:|--:|--:|---|\n")
	for _, l := range r.Lines {
		race := "–"
		if l.Because != "" {
			race = strings.ReplaceAll(l.Summary(), "|", `\|`)
		}
		fmt.Fprintf(&page, "| %s | %s | %d of %d | %d | %s | %s | %s |\n",
			l.Name, l.Verdict(), l.Good, l.Runs, l.ScheduleCount(), l.Time(), l.LuckText(), race)
	}
	_, err := io.WriteString(w, page.String())
	return err
}
