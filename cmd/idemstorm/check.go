package main

import (
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/prompt"
	"github.com/idemstorm/idemstorm/cmd/internal/rejudge"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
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
				if file, err = prompt.AcceptRecommended(cmd.ErrOrStderr(), args, file); err != nil {
					return exitcode.With(verdict.ExitUsage, err)
				}
			}
			return rejudge.Check(cmd.OutOrStdout(), args, file, accept, asJSON)
		},
	}
	cmd.Flags().BoolVar(&accept, "accept", false, "for the directory of a test: write the recommended answers into its target file")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the runs as JSON")
	cmd.Flags().StringVar(&file, "target", "", declaringUsage)
	return cmd
}

const declaringUsage = "for the directory of a test: target file with the answers to its questions (default: that of the test)"
