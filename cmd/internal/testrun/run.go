// Package testrun runs idemstorm test: it connects the stages to the terminal and to the folder of the results.
package testrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/draft"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/interrupt"
	"github.com/idemstorm/idemstorm/cmd/internal/prompt"
	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/seed"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/progress"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Run runs the stages on a prepared target, prints the verdict, and asks the open questions at a terminal.
func Run(ctx context.Context, stdout io.Writer, f Options) error {
	tidy, err := resultdir.Default(&f.Out, time.Now(), "", f.Target)
	if err != nil {
		return err
	}
	defer tidy()
	atTerminal := term.IsTerminal(int(os.Stderr.Fd())) && os.Getenv("TERM") != "dumb" // a log gets only one line for each long silence
	show := progress.New(os.Stderr, progress.Options{Terminal: atTerminal, OneBar: true, Quiet: !atTerminal, Waits: console.Waits, Pulse: console.Pulse})
	lines := console.ProgressWriter(show, stdout)
	o := stages.Options{
		Target: f.Target, File: f.File, Out: f.Out, Seed: seed.New(), Time: f.Budget, All: f.All, Only: f.Only, Skip: f.Skip,
		BinDir: f.BinDir, Parallel: f.Parallel, Thorough: f.Thorough, Strict: f.Strict, Export: f.Export,
		KnownSetup: !f.Curl.Drafted && !f.Verbose,
		Progress: func(stage string) run.Progress {
			return f.progressOf(show, stage)
		},
		Tell: func(line string) {
			console.WriteNote(console.Pulse.Follow(show.LineWriter(os.Stderr, atTerminal)), os.Stderr, "idemstorm: "+line)
		},
	}
	if f.Curl.Listen {
		o.Listen = os.Stdin
	}
	summarize := reports.Combined.WriteVerdict
	if f.Verbose {
		summarize = reports.Combined.WriteSummary
		o.Ended = func(sofar reports.Combined) error { return sofar.WriteLastStage(lines, console.Terminal()) }
		o.Asked = func(questions []result.Question) {
			_ = terminal.WriteQuestions(lines, console.Terminal(), questions) // the summary repeats them, and reports an error
		}
	}
	o.Routes, o.Describe = f.Routes, func(method, path string, header http.Header, body []byte) (string, error) {
		return recorded.Heard(f.Target.KeyName, method, path, header, body)
	}
	if n, _ := fmt.Sscanf(f.Shard+"\n", "%d/%d\n", &o.Shard, &o.Shards); f.Shard != "" && (n < 2 || o.Shard < 1 || o.Shard > o.Shards) {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--shard: %q is no part; write one such as 2/4, from 1/4 to 4/4", f.Shard))
	}
	p := prompt.New(stdout, f.File)
	if prompt.HasUser() {
		o.Confirm, o.Password = p.Confirms, p.Password
		o.Answer = func(ctx context.Context, questions []result.Question) (target.Target, error) {
			if err := cmp.Or(p.ReviewDuringTest(ctx, questions), f.loadLocal()); err != nil {
				return f.Target, exitcode.With(verdict.ExitUsage, err)
			}
			return f.Target, nil
		}
	}
	test, err := stages.New(o)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	unlock, err := resultdir.Lock(f.Out)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	defer unlock()
	interrupt.InterimDir.Store(&f.Out)
	result, err := test.Run(ctx)
	if f.Export != "" && err == nil {
		return nil
	}
	if worked := slices.ContainsFunc(result.Stages, func(s combined.Stage) bool { return s.Fits }); worked || f.Curl.Drafted {
		if failed := draft.SetMark(f.File, !worked); failed != nil {
			console.Warn(failed.Error())
		}
	}
	err = interrupt.UnlessStopped(ctx, result, err)
	if errors.Is(err, context.Canceled) { // Ctrl-C has ended the set-up or the clicking
		return exitcode.StoppedOr(ctx, err)
	}
	err = errors.Join(exitcode.WithHelp(exitcode.ByCause(err)), console.ShowAlerts(result.Alerts()))
	if err != nil && result.Exit() != verdict.ExitViolated {
		return err
	}
	if err := summarize(result, stdout, console.Terminal(), filepath.Join(f.Out, model.HTMLFile)); err != nil {
		return err
	}
	if err != nil {
		return exitcode.AfterFinding(err)
	}
	interrupt.InterimDir.Store(nil)
	code := result.Exit()
	if prompt.HasUser() {
		if code, err = p.AcceptAtEnd(ctx, result, f.Out); err != nil {
			return err
		}
	}
	if code != verdict.ExitHeld {
		return exitcode.With(code, exitcode.ErrShown)
	}
	return nil
}
