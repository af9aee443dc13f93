package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/target/zoo"
)

func newZooCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "zoo",
		Short: "List known bugs, and test that Idemstorm finds them",
		Long: `The zoo holds broken variants of the bundled server. Each has one common mistake. You can trust a passed test only if
Idemstorm finds all of these mistakes, every time.`,
		Example: `  idemstorm zoo list
  idemstorm zoo run --runs 20
  idemstorm zoo explore`,
	}

	var asJSON bool
	list := &cobra.Command{
		Use:   "list",
		Short: "List the broken variants",
		Long: `List prints each variant with the invariant that it breaks, the scenario that detects it, and the mistake behind it. With --json it adds
the class, a public example, and the command with which the explorer finds the bug.`,
		Example: `  idemstorm zoo list
  idemstorm zoo list --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				e := json.NewEncoder(cmd.OutOrStdout())
				for _, v := range zoo.All {
					explore := ""
					if search := variantOf(v, target.Target{}).Search; search != nil {
						explore = strings.TrimSpace("idemstorm explore --variant " + v.Name + " " + search.Flags())
					}
					err := e.Encode(map[string]string{
						"variant": v.Name, "class": v.Class, "story": v.Story, "invariant": v.Invariant, "scenario": v.Scenario, "seen": v.Seen,
						"explore": explore,
					})
					if err != nil {
						return err
					}
				}
				return nil
			}
			var entries []reports.Listed
			for _, v := range zoo.All {
				entries = append(entries, reports.Listed{Cells: []string{v.Name, v.Invariant, v.Scenario}, Text: v.Story})
			}
			return reports.WriteList(cmd.OutOrStdout(), terminal(), entries)
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per variant")
	cmd.AddCommand(list, newZooRunCommand(), newZooExploreCommand(), newZooRecordCommand())
	return cmd
}

// zooFlags are the flags of `zoo run`.
type zooFlags struct {
	seed           uint64
	runs, parallel int
	all, json      bool
	quiet          bool
	dsn, pgBin     string
	out, target    string
	list           string
}

func newZooRunCommand() *cobra.Command {
	var f zooFlags
	cmd := &cobra.Command{
		Use:    "run [VARIANT…]",
		PreRun: announceSelfTest,
		Short:  "Check that the scenarios detect every broken variant",
		Long: `Run tests all variants, or the named ones, with the scenarios that must detect them. It prints the violated invariant, and the number of
operations and the time until the violation.

With --list it tests your own services instead. A correct one must pass, and a broken one must violate the invariant that the list expects. The
arguments are then names in the list.

Exit codes: 0 every variant broke its invariant; 1 a variant was not detected, or a correct service failed; 2 a mistake in the command or a
file; 3 a server or its database did not start; 5 interrupted, or a correct service could not be checked.`,
		Example: `  idemstorm zoo run
  idemstorm zoo run select-then-insert no-fence --runs 20
  idemstorm zoo run --json --seed 7
  idemstorm zoo run --list services.yaml --runs 5`,
	}
	flags := cmd.Flags()
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the first run; each further run uses the next")
	flags.IntVar(&f.runs, "runs", 1, "runs of each variant, each with its own seed")
	flags.IntVar(&f.parallel, "parallel", runtime.NumCPU(), "number of variants to run in parallel")
	flags.Lookup("parallel").DefValue = "the number of cores" // the same help on every machine
	flags.BoolVar(&f.all, "all", false, "run every variant in every scenario")
	flags.BoolVar(&f.json, "json", false, "print one JSON object per run")
	flags.BoolVar(&f.quiet, "quiet", false, "show no progress, and print only undetected variants and the summary")
	flags.StringVar(&f.dsn, "dsn", "", "use this PostgreSQL server (default: a throwaway server)")
	flags.StringVar(&f.pgBin, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.StringVar(&f.target, "target", "", "use this target file for the bundled server, to see how many bugs its evidence shows (default: the bundled file)")
	flags.StringVar(&f.list, "list", "", "file with your own services and the invariants that they must violate, see idemstorm help extending (default: the bundled variants)")
	flags.StringVar(&f.out, "out", "", "directory for the runs of undetected variants (default: none)")
	cmd.RunE = func(cmd *cobra.Command, names []string) error {
		ctx, stdout := cmd.Context(), cmd.OutOrStdout()
		if f.list != "" {
			return f.runList(ctx, stdout, names)
		}
		_, chosen, err := f.trials(names)
		if err != nil {
			return exitWith(verdict.ExitUsage, err)
		}
		bar := newProgress(f.quiet || f.json)
		show := &zooTable{w: progressWriter(bar, stdout), flags: f, started: time.Now()}
		err = withRunner(ctx, f.out, f.parallel, testbed.PostgresOptions{DSN: f.dsn, BinDir: f.pgBin}, func(runner *trials.Runner) error {
			bar.Phase("zoo", int64(len(chosen)))
			defer bar.Done()
			return runner.Run(ctx, chosen, func(r trials.Result) error {
				bar.Add(1)
				return show.add(r)
			})
		})
		show.w = stdout
		if err = errors.Join(err, show.finish()); err != nil {
			return err
		}
		if show.escaped > 0 {
			return exitWith(verdict.ExitViolated, errShown)
		}
		return nil
	}
	return cmd
}

// trials returns the named variants, or all, and their trials.
func (f zooFlags) trials(names []string) (variants []trials.Variant, out []trials.Trial, err error) {
	chosen, err := chooseVariants(names)
	if err != nil {
		return nil, nil, err
	}
	described := targetFlags{file: f.target}
	if err := described.load(); err != nil {
		return nil, nil, err
	}
	for _, v := range chosen {
		variants = append(variants, variantOf(v, described.target))
	}
	out, err = trials.Of(described.target, variants, f.all, f.runs, f.seed)
	return variants, out, err
}

func chooseVariants(names []string) ([]zoo.Variant, error) {
	if len(names) == 0 {
		return zoo.All, nil
	}
	var out []zoo.Variant
	for _, name := range names {
		v, err := zoo.Find(name)
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}

// zooTable prints each trial when it ends.
type zooTable struct {
	w        io.Writer
	flags    zooFlags
	started  time.Time
	runs     int
	escaped  int
	detected []time.Duration // time until the violation, for each detected variant
}

func (z *zooTable) add(t trials.Result) error {
	z.runs++
	own := true // whether this scenario must detect the variant
	if z.flags.all {
		v, err := zoo.Find(t.Variant)
		own = err == nil && v.Scenario == t.Scenario.Name
	}
	if own && !t.Right {
		z.escaped++
	}
	if t.Right {
		z.detected = append(z.detected, t.TimeToViolation())
	}
	if z.flags.json {
		return json.NewEncoder(z.w).Encode(map[string]any{
			"variant": t.Variant, "scenario": t.Scenario.Name, "invariant": t.Invariant, "caught": t.Right, "violated": t.Violated, "seed": t.Seed,
			"first_ns": t.FirstNS, "first_operations": t.FirstOps, "took_ns": t.Took, "tries": t.Tries, "doubts": t.Run.Verdict.Doubts,
		})
	}
	if z.flags.quiet && (t.Right || !own) {
		return nil
	}
	_, err := fmt.Fprintf(z.w, "%s %-27s %-18s %-17s %5d ops %7s seed %d%s\n",
		mark(t.Right, own), t.Variant, t.Scenario.Name, t.Invariant, t.FirstOps, formatTime(t.TimeToViolation()), t.Seed, others(t))
	return err
}

// formatTime uses at most seven characters, so that the table fits 100 columns.
func formatTime(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", d.Milliseconds())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

func mark(right, own bool) string {
	switch {
	case right:
		return "✓ caught "
	case own:
		return "✗ ESCAPED"
	}
	return "– not by "
}

// others lists the other violated invariants, repeated runs, and the reasons for an inconclusive result.
func others(t trials.Result) string {
	text := ""
	if rest := slices.DeleteFunc(slices.Clone(t.Violated), func(id string) bool { return id == t.Invariant }); len(rest) > 0 {
		text = "\n          also " + strings.Join(rest, ", ")
	}
	if t.Tries > 1 {
		text += fmt.Sprintf("\n          run %d: earlier runs were inconclusive", t.Tries)
	}
	if doubts := t.Run.Verdict.Doubts; len(doubts) > 0 && !t.Right {
		text += "\n          " + strings.Join(doubts, "; ")
	}
	return text
}

func (z *zooTable) finish() error {
	if z.flags.json || z.runs == 0 {
		return nil
	}
	slices.Sort(z.detected)
	var median, longest time.Duration
	if n := len(z.detected); n > 0 {
		median, longest = z.detected[n/2], z.detected[n-1]
	}
	_, err := fmt.Fprintf(z.w, "\n%d runs, %d caught, %d escaped; time to detection: median %v, longest %v; %v in total\n",
		z.runs, len(z.detected), z.escaped, median.Round(time.Millisecond), longest.Round(time.Millisecond), time.Since(z.started).Round(time.Second))
	return err
}
