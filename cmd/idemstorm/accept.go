package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// acceptFlags are the flags of `accept`.
type acceptFlags struct {
	file, reason string
	savedOnly    bool
	ofTest       []string // flags for the test that it runs
}

func newAcceptCommand() *cobra.Command {
	var f acceptFlags
	cmd := &cobra.Command{
		Use:   "accept DIR… [-- FLAGS OF TEST…]",
		Short: "Accept the findings of a test as known",
		Long: `Accept writes the findings of a saved test into its target file, each by its route and its harm. Later tests fail only
for a new harm, and name those that are gone (idemstorm help ci).

A route stops at its first finding, which may hide others. So accept starts your service, tests such routes to their
end, and accepts what that finds too. Flags after -- go to that test.

Exit codes: 0 all findings are accepted; 2 a mistake in the command or a file; 3 the server or its database did not
start; 5 they are accepted, but a question is open or a route is not tested to its end.`,
		Example: `  idemstorm accept runs/20260114-093000
  idemstorm accept shard-1 shard-2 --reason "ticket 412" -- --time 10m`,
		RunE: func(cmd *cobra.Command, dirs []string) error {
			if at := cmd.ArgsLenAtDash(); at >= 0 {
				dirs, f.ofTest = dirs[:at], dirs[at:]
			}
			if err := f.validate(dirs); err != nil {
				return exitWith(exitUsage, err)
			}
			return f.acceptAll(cmd, dirs)
		},
	}
	cmd.Flags().StringVar(&f.reason, "reason", "", "why the findings are accepted (default: known since today's date)")
	cmd.Flags().BoolVar(&f.savedOnly, "saved-only", false, "start nothing, and accept only what the saved test has found")
	cmd.Flags().StringVar(&f.file, "target", "", "target file to write into (default: that of the test)")
	return cmd
}

func (f acceptFlags) validate(dirs []string) error {
	if len(dirs) == 0 {
		return errors.New("accept: name the directory that idemstorm test has written, such as runs/20260114-093000")
	}
	for _, dir := range dirs {
		if !isTest(dir) {
			return fmt.Errorf("%s has no %s; name a directory that idemstorm test has written", dir, combined.File)
		}
	}
	test := newTestCommand()
	if err := test.ParseFlags(f.ofTest); err != nil {
		return fmt.Errorf("after --: %w; write flags of idemstorm test", err)
	}
	if test.Flags().NArg() > 0 || test.Flags().Changed("out") {
		return errors.New("after --: write only flags of idemstorm test, and not --out")
	}
	return nil
}

func (f acceptFlags) acceptAll(cmd *cobra.Command, dirs []string) error {
	if strings.TrimSpace(f.reason) == "" {
		f.reason = "known since " + time.Now().Format(time.DateOnly)
	}
	var open []string
	for _, dir := range dirs {
		more, err := f.acceptToEnd(cmd, dir)
		if err != nil {
			return err
		}
		open = append(open, more...)
	}
	if len(open) > 0 {
		fmt.Fprintln(cmd.OutOrStdout(), "? The findings are accepted, but a question is open or a stage has not finished.")
		fmt.Fprintln(cmd.OutOrStdout(), "See: idemstorm check", printable(strings.Join(open, " ")))
		return exitWith(verdict.ExitInconclusive, errShown)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), "✓ All findings are accepted. A test now fails only for a new one.")
	return err
}

// mostFurtherTests lets a route that had not begun stop at its first finding, and then run to its end.
const mostFurtherTests = 2

// acceptToEnd accepts the findings of a test, and those that they have hidden. It returns the tests with an open question.
func (f acceptFlags) acceptToEnd(cmd *cobra.Command, dir string) (open []string, _ error) {
	for further := 0; ; further++ {
		test, err := f.write(cmd.OutOrStdout(), dir)
		if err != nil {
			return nil, exitWith(exitUsage, err)
		}
		judged := test.Judge()
		routes, stopped := stoppedRoutes(test.Result)
		goesOn := stopped && len(judged.Findings) > 0 && !f.savedOnly && further < mostFurtherTests && cmd.Context().Err() == nil
		staysOpen := func(r combined.RouteVerdict) bool {
			return r.Status == verdict.Inconclusive && !slices.Contains(routes, r.Name)
		}
		if !goesOn && judged.Exit != verdict.ExitHeld || slices.ContainsFunc(judged.Routes, staysOpen) {
			open = append(open, dir)
		}
		if !goesOn {
			return open, nil
		}
		fmt.Fprintln(cmd.OutOrStdout(), "The test had stopped at these findings. Testing the rest, which they may hide.")
		f.file = test.Target
		dir, err = f.testRest(cmd, test.Result, routes)
		if err != nil {
			return nil, err
		}
	}
}

// write puts the new harms of a test into its target file, and judges the test with them.
func (f acceptFlags) write(out io.Writer, dir string) (stages.Rejudged, error) {
	test, err := stages.Rejudge(dir, f.file)
	if err != nil {
		return test, err
	}
	if test.Unread != "" {
		return test, errors.New(test.Unread + "\nTo write into that file or another one all the same, name it with --target")
	}
	for _, a := range test.Judge().New {
		a.Reason = f.reason
		if err := harness.Answer(test.Target, verdict.Fix{Field: "accept", Value: acceptedEntry(a), List: true}); err != nil {
			return test, err
		}
		at := strings.Join(slices.Concat(a.Routes, a.Pair), " with ")
		fmt.Fprintln(out, printable(fmt.Sprintf("Accepted in %s: %s: %s", test.Target, at, strings.Join(a.Harms, ", "))))
	}
	return stages.Rejudge(dir, test.Target)
}

// acceptedEntry is one line of YAML.
func acceptedEntry(a target.Accepted) string {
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
	needsRun := func(q verdict.Question) bool { return q.Kind == verdict.NeedsRun || q.Kind == verdict.Interrupted }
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
func (f acceptFlags) testRest(cmd *cobra.Command, saved combined.Result, routes []string) (dir string, _ error) {
	tidy, err := defaultResultsDir(&dir, time.Now(), "")
	if err != nil {
		return "", err
	}
	defer tidy()
	test := newTestCommand()
	test.SetContext(cmd.Context())
	test.SetOut(cmd.OutOrStdout())
	if err := test.ParseFlags(slices.Concat(flagsOfRest(saved, routes), f.ofTest, []string{"--out", dir})); err != nil {
		return "", exitWith(exitUsage, err)
	}
	err = test.RunE(test, []string{f.file})
	if errors.Is(err, errShown) { // it has a verdict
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
