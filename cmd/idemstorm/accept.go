package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/accept"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/rejudge"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func newAcceptCommand() *cobra.Command {
	f := accept.Options{Test: runTestCommand}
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
				dirs, f.OfTest = dirs[:at], dirs[at:]
			}
			if err := checkAcceptArgs(dirs, f.OfTest); err != nil {
				return exitcode.With(verdict.ExitUsage, err)
			}
			return f.Run(cmd.Context(), cmd.OutOrStdout(), dirs)
		},
	}
	cmd.Flags().StringVar(&f.Reason, "reason", "", "why the findings are accepted (default: known since today's date)")
	cmd.Flags().BoolVar(&f.SavedOnly, "saved-only", false, "start nothing, and accept only what the saved test has found")
	cmd.Flags().StringVar(&f.File, "target", "", "target file to write into (default: that of the test)")
	return cmd
}

func checkAcceptArgs(dirs, ofTest []string) error {
	if len(dirs) == 0 {
		return errors.New("accept: name the directory that idemstorm test has written, such as runs/20260114-093000")
	}
	for _, dir := range dirs {
		if !rejudge.IsTest(dir) {
			return fmt.Errorf("%s has no %s; name a directory that idemstorm test has written", dir, combined.File)
		}
	}
	test := newTestCommand()
	if err := test.ParseFlags(ofTest); err != nil {
		return fmt.Errorf("after --: %w; write flags of idemstorm test", err)
	}
	if test.Flags().NArg() > 0 || test.Flags().Changed("out") {
		return errors.New("after --: write only flags of idemstorm test, and not --out")
	}
	return nil
}

func runTestCommand(ctx context.Context, stdout io.Writer, file string, flags []string) error {
	test := newTestCommand()
	test.SetContext(ctx)
	test.SetOut(stdout)
	if err := test.ParseFlags(flags); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	return test.RunE(test, []string{file})
}
