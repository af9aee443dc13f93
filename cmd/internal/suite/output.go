package suite

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/progress"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// output writes a command's results to a directory and to the terminal.
type output struct {
	stdout   io.Writer
	flags    Options
	terminal terminal.Terminal
	dir      string
	show     *progress.Progress
	events   *eventLines // nil without --json
	origin   verdict.Origin
	baseline *baseline // nil without --baseline
}

// newOutput sends progress to stderr, and results to stdout.
func newOutput(stdout io.Writer, f Options) *output {
	out := &output{stdout: stdout, flags: f, dir: f.Out, terminal: console.Terminal()}
	if f.JSON {
		out.events = &eventLines{w: stdout}
		return out
	}
	out.show = console.NewProgress(f.Quiet)
	return out
}

// progress returns what receives the progress of a run.
func (o *output) progress(name string) run.Progress {
	if o.events != nil {
		return progress.New(nil, progress.Options{Events: o.events.phase(name), Every: time.Second})
	}
	return console.NamedPhases(o.show, name)
}

// scenario saves the reports of one run and prints its result.
func (o *output) scenario(run verdict.Run) error {
	dir := filepath.Join(o.dir, run.Scenario)
	run = o.inSuite(run)
	return errors.Join(reports.Save(dir, run), o.print(run, dir))
}

// inSuite adds what all runs of the command have in common.
func (o *output) inSuite(run verdict.Run) verdict.Run {
	run.Origin, run.Parent = o.origin, "../"+model.IndexFile
	return run
}

func (o *output) print(run verdict.Run, dir string) error {
	if o.events != nil {
		o.events.verdict(run, dir)
		return o.events.err
	}
	if o.flags.Quiet {
		_, err := fmt.Fprintln(o.stdout, run.Verdict.Sentence())
		return err
	}
	if o.flags.Verbose {
		return terminal.WriteTerminal(o.stdout, o.terminal, run)
	}
	return terminal.WriteResult(o.stdout, o.terminal, run)
}

// finish writes the reports that cover all runs, and prints their location.
func (o *output) finish(runs []verdict.Run) error {
	if len(runs) == 0 {
		return nil
	}
	var entries []html.Entry
	runs = slices.Clone(runs)
	for i, run := range runs {
		runs[i] = o.inSuite(run)
		entries = append(entries, html.Entry{Dir: run.Scenario, Run: runs[i]})
	}
	err := reports.SaveIndex(o.dir, entries)
	var compared reports.Baseline
	if o.baseline != nil {
		compared = o.baseline.compare(o.dir, runs)
		err = errors.Join(err, compared.Save(o.dir, runs...))
	}
	if o.flags.JUnit != "" {
		err = errors.Join(err, reports.SaveJUnit(o.flags.JUnit, runs...))
	}
	if o.flags.Metrics != "" {
		err = errors.Join(err, reports.SaveMetrics(o.flags.Metrics, runs...))
	}
	err = errors.Join(err, console.ShowAlerts(model.RunAlerts(runs...)))
	if o.flags.JSON || o.flags.Quiet {
		return err
	}
	if o.flags.Verbose {
		err = errors.Join(err, terminal.WriteNotJudged(o.stdout, o.terminal, runs...))
	} else {
		err = errors.Join(err, terminal.WriteSummary(o.stdout, o.terminal, runs...))
	}
	err = errors.Join(err, terminal.WriteNotRun(o.stdout, o.terminal, o.flags.skipped))
	if o.flags.Verbose && len(runs) > 1 {
		fmt.Fprintln(o.stdout)
		err = errors.Join(err, terminal.WriteVerdictLines(o.stdout, o.terminal, runs...))
	}
	if o.baseline != nil {
		err = errors.Join(err, compared.WriteText(o.stdout, o.terminal))
	}
	report := filepath.Join(o.dir, model.IndexFile)
	if len(runs) == 1 {
		report = filepath.Join(o.dir, runs[0].Scenario, model.HTMLFile)
	}
	if !o.flags.Verbose {
		fmt.Fprint(o.stdout, terminal.PassLine(runs))
	}
	fmt.Fprintf(o.stdout, "\nReport: %s\n", report)
	return err
}

// share tells that a share was sent.
func (o *output) share(run verdict.Run) error {
	if o.events != nil {
		return nil
	}
	_, err := fmt.Fprintf(o.stdout, "%s: share %d of %d was sent: %s\n", run.Scenario, run.Share.Number, run.Share.Of, filepath.Join(o.dir, run.Scenario))
	return err
}
