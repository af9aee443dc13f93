// Package selftest tests Idemstorm itself, for idemstorm zoo and soak: broken servers must fail, and correct ones must pass.
package selftest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// ZooOptions are the flags of `zoo run`.
type ZooOptions struct {
	Seed           uint64
	Runs, Parallel int
	All, JSON      bool
	Quiet          bool
	DSN, BinDir    string
	Out, Target    string
	List           string
}

// trials returns the named variants, or all, and their trials.
func (f ZooOptions) trials(names []string) (variants []trials.Variant, out []trials.Trial, err error) {
	chosen, err := chooseVariants(names)
	if err != nil {
		return nil, nil, err
	}
	described := targetfile.Selection{File: f.Target}
	if err := described.Load(); err != nil {
		return nil, nil, err
	}
	for _, v := range chosen {
		variants = append(variants, variantOf(v, described.Target))
	}
	out, err = trials.Of(described.Target, variants, f.All, f.Runs, f.Seed)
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
	flags    ZooOptions
	started  time.Time
	runs     int
	escaped  int
	detected []time.Duration // time until the violation, for each detected variant
}

func (z *zooTable) add(t trials.Result) error {
	z.runs++
	own := true // whether this scenario must detect the variant
	if z.flags.All {
		v, err := zoo.Find(t.Variant)
		own = err == nil && v.Scenario == t.Scenario.Name
	}
	if own && !t.Right {
		z.escaped++
	}
	if t.Right {
		z.detected = append(z.detected, t.TimeToViolation())
	}
	if z.flags.JSON {
		return json.NewEncoder(z.w).Encode(map[string]any{
			"variant": t.Variant, "scenario": t.Scenario.Name, "invariant": t.Invariant, "caught": t.Right, "violated": t.Violated, "seed": t.Seed,
			"first_ns": t.FirstNS, "first_operations": t.FirstOps, "took_ns": t.Took, "tries": t.Tries, "doubts": t.Run.Verdict.Doubts,
		})
	}
	if z.flags.Quiet && (t.Right || !own) {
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
	if z.flags.JSON || z.runs == 0 {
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

// Zoo runs the named variants, or all, in the scenarios that must detect them.
func Zoo(ctx context.Context, stdout io.Writer, f ZooOptions, names []string) error {
	if f.List != "" {
		return f.runList(ctx, stdout, names)
	}
	_, chosen, err := f.trials(names)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	bar := console.NewProgress(f.Quiet || f.JSON)
	show := &zooTable{w: console.ProgressWriter(bar, stdout), flags: f, started: time.Now()}
	err = withRunner(ctx, f.Out, f.Parallel, testbed.PostgresOptions{DSN: f.DSN, BinDir: f.BinDir}, func(runner *trials.Runner) error {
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
		return exitcode.With(verdict.ExitViolated, exitcode.ErrShown)
	}
	return nil
}

// ListVariants prints the broken variants.
func ListVariants(stdout io.Writer, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(stdout)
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
	var entries []terminal.Listed
	for _, v := range zoo.All {
		entries = append(entries, terminal.Listed{Cells: []string{v.Name, v.Invariant, v.Scenario}, Text: v.Story})
	}
	return terminal.WriteList(stdout, console.Terminal(), entries)
}
