package main

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
)

func newCheckCommand() *cobra.Command {
	var asJSON, accept bool
	var file string
	cmd := &cobra.Command{
		Use:   "check DIR…",
		Short: "Check recorded runs again, from their files",
		Long: `Check reads the plan, history and evidence in each run directory, and determines the verdict again. The exit code is
that of the verdict. It also takes the directory of "explore --out". To write the reports again, use "idemstorm report".

The directory of "idemstorm test" is judged with once and not_compared as its target file has them now. So after you
have answered a question in the file, check gives the new verdict without a new test. With --accept it first writes the
recommended answers into that file, and then writes the reports again. Otherwise it writes no files.`,
		Example: `  idemstorm check runs/nightly/duplicate-key-race
  idemstorm check --accept runs/20260114-093000
  idemstorm check runs/20260114-093000 --target idemstorm.yaml`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if accept {
				var err error
				if file, err = acceptRecommended(cmd.ErrOrStderr(), args, file); err != nil {
					return exitWith(exitUsage, err)
				}
			}
			results, dirs, err := splitSaved(args, file, accept)
			if err != nil {
				return err
			}
			code, err := checkSaved(cmd.OutOrStdout(), results, asJSON)
			if err != nil {
				return err
			}
			runs, err := judgeAll(dirs)
			if err != nil {
				return err
			}
			switch {
			case len(runs) == 0:
			case asJSON:
				err = json.NewEncoder(cmd.OutOrStdout()).Encode(runs)
			default:
				err = errors.Join(reports.WriteTerminal(cmd.OutOrStdout(), terminal(), runs...), reports.WriteNotJudged(cmd.OutOrStdout(), terminal(), runs...))
			}
			if err != nil {
				return err
			}
			failed := slices.ContainsFunc(runs, func(r verdict.Run) bool { return r.Verdict.Exit() == verdict.ExitViolated })
			switch {
			case code != verdict.ExitHeld && !failed:
				return exitWith(code, errShown)
			case len(runs) == 0:
				return nil
			}
			return judged(runs)
		},
	}
	cmd.Flags().BoolVar(&accept, "accept", false, "for the directory of a test: write the recommended answers into its target file")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the runs as JSON")
	cmd.Flags().StringVar(&file, "target", "", declaringUsage)
	return cmd
}

func newReportCommand() *cobra.Command {
	var index, file string
	cmd := &cobra.Command{
		Use:   "report DIR…",
		Short: "Write the reports of recorded runs again, from their files",
		Long: `Report checks each run directory again and writes run.json, report.html, junit.xml and summary.md into it. With several directories it also
writes an index into the parent directory of the first. For the directory of "explore --out", it writes report.html.
The directory of "idemstorm test" is judged as by "idemstorm check", and gets all its reports again.

With --index it writes only an index.html of all runs below a directory, with verdicts and p99 latencies over time, newest first.`,
		Example: `  idemstorm report runs/nightly/*
  idemstorm report --index runs`,
		Args: func(_ *cobra.Command, args []string) error {
			if (index == "") == (len(args) == 0) {
				return errors.New("report: name run directories, or one directory with --index")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if index != "" {
				return writeIndex(cmd.OutOrStdout(), index)
			}
			results, args, err := splitSaved(args, file, false)
			for _, saved := range results {
				err = errors.Join(err, saved.report())
			}
			if err != nil || len(args) == 0 {
				return err
			}
			runs, err := judgeAll(args)
			if err != nil {
				return err
			}
			parent := filepath.Dir(filepath.Clean(args[0]))
			var entries []reports.Entry
			for i, dir := range args {
				if err := reports.Save(dir, runs[i]); err != nil {
					return err
				}
				relative, err := filepath.Rel(parent, dir)
				if err != nil {
					return err
				}
				entries = append(entries, reports.Entry{Dir: filepath.ToSlash(relative), Run: runs[i]})
			}
			if len(args) == 1 {
				return nil
			}
			return reports.SaveIndex(parent, entries)
		},
	}
	cmd.Flags().StringVar(&index, "index", "", "write an index of all runs below this directory (default: none)")
	cmd.Flags().StringVar(&file, "target", "", declaringUsage)
	return cmd
}

func judgeAll(dirs []string) ([]verdict.Run, error) {
	defer delayGC()()
	var runs []verdict.Run
	for _, dir := range dirs {
		run, err := harness.Judge(dir)
		if err != nil {
			return nil, exitWith(verdict.ExitUsage, err)
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// A check keeps most of what it reads and makes little garbage, so frequent garbage collection costs time and frees little
// (cmd/bench/checker.sh).
const (
	minHeap     = 320 << 20 // bytes; there is no collection below this size
	smallHeap   = 512 << 20 // bytes in use
	smallGrowth = 10        // percent that a small heap grows before the next collection
	largeGrowth = 40        // the same for a larger heap
)

// delayGC reduces garbage collection until undo is called.
func delayGC() (undo func()) {
	var mu sync.Mutex
	over := false
	percent, limit := debug.SetGCPercent(-1), debug.SetMemoryLimit(-1) // a negative limit only returns the current one
	debug.SetMemoryLimit(min(limit, minHeap))

	// After each collection, set the growth for the next by the memory in use.
	var afterNext func()
	afterNext = func() {
		adjust := func(limit int64) {
			mu.Lock()
			defer mu.Unlock()
			if over {
				return
			}
			inUse, growth := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, smallGrowth
			if metrics.Read(inUse); inUse[0].Value.Uint64() > smallHeap {
				growth = largeGrowth
			}
			debug.SetGCPercent(growth)
			debug.SetMemoryLimit(limit)
			afterNext()
		}
		runtime.AddCleanup(new([1]*int), adjust, limit) // the next collection frees this object, which has no references
	}
	afterNext()
	return func() {
		mu.Lock()
		defer mu.Unlock()
		over = true
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}
