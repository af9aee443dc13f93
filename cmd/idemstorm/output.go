package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// output writes a command's results to a directory and to the terminal.
type output struct {
	stdout   io.Writer
	flags    runFlags
	terminal reports.Terminal
	dir      string
	show     *progress.Progress
	events   *eventLines // nil without --json
	baseline *baseline   // nil without --baseline
}

// newOutput sends progress to stderr, and results to stdout.
func newOutput(stdout io.Writer, f runFlags) *output {
	out := &output{stdout: stdout, flags: f, dir: f.out, terminal: terminal()}
	if f.json {
		out.events = &eventLines{w: stdout}
		return out
	}
	out.show = newProgress(f.quiet)
	return out
}

func terminal() reports.Terminal { return reports.DetectTerminal(os.Stdout, os.Getenv) }

// newProgress shows progress on stderr: bars on a terminal that can redraw, plain lines elsewhere.
func newProgress(quiet bool) *progress.Progress {
	if quiet {
		return progress.New(os.Stderr, progress.Options{Quiet: true})
	}
	redraws := term.IsTerminal(int(os.Stderr.Fd())) && os.Getenv("TERM") != "dumb"
	return progress.New(pulse.Follow(os.Stderr), progress.Options{Terminal: redraws, Waits: waits, Pulse: pulse})
}

// progressWriter returns a writer to stdout that keeps the progress bars below its lines.
func progressWriter(show *progress.Progress, stdout io.Writer) io.Writer {
	_, standard := stdout.(screen)
	return show.LineWriter(stdout, standard && term.IsTerminal(int(os.Stdout.Fd())))
}

// progress returns what receives the progress of a run.
func (o *output) progress(name string) harness.Progress {
	if o.events != nil {
		return progress.New(nil, progress.Options{Events: o.events.phase(name), Every: time.Second})
	}
	return named{o.show, name}
}

// named adds the scenario's name to the phase.
type named struct {
	*progress.Progress
	scenario string
}

// phaseTitles are the phases of a run that are not in the scenario.
var phaseTitles = map[string]string{
	"start": "start the server", "controls": "try single operations", "settle": "repeat open operations", "check": "check the results",
}

// Phase implements harness.Progress.
func (n named) Phase(phase string, total int64) {
	n.Progress.Phase(n.scenario+": "+cmp.Or(phaseTitles[phase], phase), total)
}

// scenario saves the reports of one run and prints its result.
func (o *output) scenario(run verdict.Run) error {
	dir := filepath.Join(o.dir, run.Scenario)
	if err := reports.Save(dir, run); err != nil {
		return err
	}
	if o.events != nil {
		o.events.verdict(run, dir)
		return o.events.err
	}
	if o.flags.quiet {
		_, err := fmt.Fprintln(o.stdout, run.Verdict.Sentence())
		return err
	}
	if o.flags.verbose {
		return reports.WriteTerminal(o.stdout, o.terminal, run)
	}
	return reports.WriteResult(o.stdout, o.terminal, run)
}

// finish writes the reports that cover all runs, and prints their location.
func (o *output) finish(runs []verdict.Run) error {
	if len(runs) == 0 {
		return nil
	}
	var entries []reports.Entry
	for _, run := range runs {
		entries = append(entries, reports.Entry{Dir: run.Scenario, Run: run})
	}
	err := reports.SaveIndex(o.dir, entries)
	var compared reports.Baseline
	if o.baseline != nil {
		compared = o.baseline.compare(o.dir, runs)
		err = errors.Join(err, compared.Save(o.dir, runs...))
	}
	if o.flags.junit != "" {
		err = errors.Join(err, reports.SaveJUnit(o.flags.junit, runs...))
	}
	if o.flags.metrics != "" {
		err = errors.Join(err, reports.SaveMetrics(o.flags.metrics, runs...))
	}
	err = errors.Join(err, showAlerts(reports.RunAlerts(runs...)))
	if o.flags.json || o.flags.quiet {
		return err
	}
	if o.flags.verbose {
		err = errors.Join(err, reports.WriteNotJudged(o.stdout, o.terminal, runs...))
	} else {
		err = errors.Join(err, reports.WriteSummary(o.stdout, o.terminal, runs...))
	}
	err = errors.Join(err, reports.WriteNotRun(o.stdout, o.terminal, o.flags.skipped))
	if o.flags.verbose && len(runs) > 1 {
		fmt.Fprintln(o.stdout)
		err = errors.Join(err, reports.WriteVerdictLines(o.stdout, o.terminal, runs...))
	}
	if o.baseline != nil {
		err = errors.Join(err, compared.WriteText(o.stdout, o.terminal))
	}
	report := filepath.Join(o.dir, reports.IndexFile)
	if len(runs) == 1 {
		report = filepath.Join(o.dir, runs[0].Scenario, reports.HTMLFile)
	}
	fmt.Fprintf(o.stdout, "\nReport: %s\n", report)
	return err
}

// showAlerts shows alerts on GitHub's pages if GitHub runs this command. It reads them from stderr too, where they are no part of the results.
func showAlerts(alerts []reports.Alert) error {
	if os.Getenv("GITHUB_ACTIONS") != "true" {
		return nil
	}
	return reports.WriteAnnotations(os.Stderr, alerts)
}
