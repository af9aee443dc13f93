// Package accept writes the findings of saved tests into their target file, so that later tests fail only for new ones.
package accept

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/stages"
)

// Options are the flags of `accept`.
type Options struct {
	File, Reason string
	SavedOnly    bool
	OfTest       []string // flags for the test that it runs

	// Test runs idemstorm test on a target file.
	Test func(ctx context.Context, stdout io.Writer, file string, flags []string) error
}

// Run accepts the findings of the tests in some directories, and those that these findings have hidden.
func (f Options) Run(ctx context.Context, stdout io.Writer, dirs []string) error {
	if strings.TrimSpace(f.Reason) == "" {
		f.Reason = "known since " + time.Now().Format(time.DateOnly)
	}
	var open []string
	for _, dir := range dirs {
		more, err := f.acceptToEnd(ctx, stdout, dir)
		if err != nil {
			return err
		}
		open = append(open, more...)
	}
	if len(open) > 0 {
		fmt.Fprintln(stdout, "? The findings are accepted, but a question is open or a stage has not finished.")
		fmt.Fprintln(stdout, "See: idemstorm check", console.Printable(strings.Join(open, " ")))
		return exitcode.With(verdict.ExitInconclusive, exitcode.ErrShown)
	}
	_, err := fmt.Fprintln(stdout, "✓ All findings are accepted. A test now fails only for a new one.")
	return err
}

// mostFurtherTests lets a route that had not begun stop at its first finding, and then run to its end.
const mostFurtherTests = 2

// acceptToEnd accepts the findings of a test, and those that they have hidden. It returns the tests with an open question.
func (f Options) acceptToEnd(ctx context.Context, stdout io.Writer, dir string) (open []string, _ error) {
	for further := 0; ; further++ {
		test, err := f.write(stdout, dir)
		if err != nil {
			return nil, exitcode.With(verdict.ExitUsage, err)
		}
		judged := test.Judge()
		routes, stopped := stoppedRoutes(test.Result)
		goesOn := stopped && len(judged.Findings) > 0 && !f.SavedOnly && further < mostFurtherTests && ctx.Err() == nil
		staysOpen := func(r combined.RouteVerdict) bool {
			return r.Status == result.Inconclusive && !slices.Contains(routes, r.Name)
		}
		if !goesOn && judged.Exit != verdict.ExitHeld || slices.ContainsFunc(judged.Routes, staysOpen) {
			open = append(open, dir)
		}
		if !goesOn {
			return open, nil
		}
		fmt.Fprintln(stdout, "The test had stopped at these findings. Testing the rest, which they may hide.")
		f.File = test.Target
		dir, err = f.testRest(ctx, stdout, test.Result, routes)
		if err != nil {
			return nil, err
		}
	}
}

// write puts the new harms of a test into its target file, and judges the test with them.
func (f Options) write(out io.Writer, dir string) (stages.Rejudged, error) {
	test, err := stages.Rejudge(dir, f.File)
	if err != nil {
		return test, err
	}
	if test.Unread != "" {
		return test, errors.New(test.Unread + "\nTo write into that file or another one all the same, name it with --target")
	}
	for _, a := range test.Judge().New {
		a.Reason = f.Reason
		if err := preflight.Declare(test.Target, result.Fix{Field: "accept", Value: acceptedEntry(a), List: true}); err != nil {
			return test, err
		}
		at := strings.Join(slices.Concat(a.Routes, a.Pair), " with ")
		fmt.Fprintln(out, console.Printable(fmt.Sprintf("Accepted in %s: %s: %s", test.Target, at, strings.Join(a.Harms, ", "))))
	}
	return stages.Rejudge(dir, test.Target)
}

// acceptedEntry is one line of YAML.
func acceptedEntry(a result.Accepted) string {
	var fields []string
	list := func(name string, values []string) {
		if len(values) > 0 {
			fields = append(fields, name+": ["+quotedForYAML(values...)+"]")
		}
	}
	list("routes", a.Routes)
	list("pair", a.Pair)
	list("harms", a.Harms)
	fields = append(fields, "found_by: "+a.FoundBy)
	if a.Thorough {
		fields = append(fields, "thorough: true")
	}
	return "{" + strings.Join(fields, ", ") + ", reason: " + quotedForYAML(a.Reason) + "}"
}

func quotedForYAML(values ...string) string {
	var quoted []string
	for _, value := range values {
		quoted = append(quoted, strconv.Quote(value))
	}
	return strings.Join(quoted, ", ")
}

// stoppedRoutes lists the routes with a stage that has not begun, or has ended at a finding. A single route has no name.
func stoppedRoutes(r combined.Result) (routes []string, stopped bool) {
	needsRun := func(q result.Question) bool { return q.Kind == result.NeedsRun || q.Kind == result.Interrupted }
	works := map[string]bool{}
	for _, s := range r.Stages {
		works[s.Route] = works[s.Route] || s.Fits
		if works[s.Route] && (s.NotRun != "" && !s.LeftOut || slices.ContainsFunc(s.Questions, needsRun)) {
			routes, stopped = append(routes, s.Route), true
		}
	}
	return slices.DeleteFunc(slices.Compact(routes), func(name string) bool { return name == "" }), stopped
}

// testRest runs the stages of a saved test again, past all findings. It returns the directory of that test.
func (f Options) testRest(ctx context.Context, stdout io.Writer, saved combined.Result, routes []string) (dir string, _ error) {
	tidy, err := resultdir.Default(&dir, time.Now(), "")
	if err != nil {
		return "", err
	}
	defer tidy()
	err = f.Test(ctx, stdout, f.File, slices.Concat(flagsOfRest(saved, routes), f.OfTest, []string{"--out", dir}))
	if errors.Is(err, exitcode.ErrShown) { // it has a verdict
		err = nil
	}
	return dir, err
}

func flagsOfRest(saved combined.Result, routes []string) []string {
	flags := []string{"--all"}
	if saved.Depth == combined.Thorough {
		flags = append(flags, "--thorough")
	}
	for _, route := range routes {
		flags = append(flags, "--route="+route)
	}
	// The names of a route's other stages are not known before its recording.
	byOnly := len(routes) > 0 && saved.Depth == "" && slices.ContainsFunc(saved.Stages, func(s combined.Stage) bool { return s.Skipped })
	for _, s := range saved.Stages {
		switch {
		case byOnly && !s.LeftOut && s.Name != "check" && s.Name != "flow":
			flags = schedule.AddNew(flags, "--only="+s.Name)
		case !byOnly && s.Skipped:
			flags = schedule.AddNew(flags, "--skip="+s.Name)
		}
	}
	return flags
}
