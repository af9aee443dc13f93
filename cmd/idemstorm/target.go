package main

import (
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/targetcheck"
)

func newTargetCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "target",
		Short: "Create and check a target file, which describes your own server",
		Long: `A target file says how to start your service and which request to send (idemstorm help target-file). "target init" creates one, and
"target check" tries it with a few requests.`,
		Example: `  idemstorm target init --openapi api.yaml --operation placeOrder --out my-service.yaml
  idemstorm target check my-service.yaml`,
	}
	cmd.AddCommand(newTargetCheckCommand(), newTargetInitCommand())
	return cmd
}

func newTargetCheckCommand() *cobra.Command {
	var f targetcheck.Options
	cmd := &cobra.Command{
		Use:   "check [FILE]",
		Short: "Check a target file with a few requests",
		Long: `Check reads a target file (idemstorm help target-file) and starts the server, or connects to the running one. It sends one request with a new key,
repeats it, and reads the evidence. Then it prints what one request changes, what fails, and what run and explore will check.
A running service executes these requests, so it gets a few real orders. Without FILE it reads idemstorm.yaml or idemstorm.yml.

Exit codes: 0 everything works; 2 the file is invalid or does not fit the service; 3 the service or its database did not start or could not be
reached; 5 something fails, so a test run would be inconclusive.`,
		Example: `  idemstorm target check my-service.yaml
  idemstorm target check my-service.yaml --lock-lifetime`,
		Args: cobra.MaximumNArgs(1),
	}
	addOwnHostsFlag(cmd, &f.Selection)
	addUnguardedFlag(cmd)
	cmd.Flags().StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	cmd.Flags().BoolVar(&f.Locks, "lock-lifetime", false, "also measure lock_lifetime: how long a key stays locked after its request has stopped (takes up to 70 s)")
	cmd.Flags().BoolVar(&f.Write, "write", false, "add the proposed declarations and the stores that were found to the file; its comments stay")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			f.File = args[0]
		}
		return targetcheck.Run(cmd.Context(), cmd.OutOrStdout(), f)
	}
	return cmd
}
