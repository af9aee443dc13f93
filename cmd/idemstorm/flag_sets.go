package main

import (
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
)

// dsnFlag adds --dsn to a command of the bundled server.
func dsnFlag(cmd *cobra.Command, dsn *string) {
	cmd.Flags().StringVar(dsn, "dsn", "", "PostgreSQL URL (default $DATABASE_URL)")
}

// Default limits on the load for other hosts.
const (
	remoteRate  = 20
	remoteTotal = 5000
)

// addTargetFlags adds --target, and the flags for a target on another host.
func addTargetFlags(cmd *cobra.Command, t *targetfile.Selection) {
	flags := cmd.Flags()
	flags.StringVar(&t.File, "target", "", "target file of the server under test, see idemstorm help target-file (default: idemstorm.yaml, else the bundled order server)")
	addOwnHostsFlag(cmd, t)
	addUnguardedFlag(cmd)
	flags.Float64Var(&t.Rate, "max-rate", remoteRate, "maximum requests per second to a target on another host")
	flags.Int64Var(&t.Total, "max-total", remoteTotal, "maximum requests in each scenario to a target on another host")
}

func addOwnHostsFlag(cmd *cobra.Command, t *targetfile.Selection) {
	cmd.Flags().StringArrayVar(&t.Owned, "i-own-this-target", nil, "confirm that you own this host of the target file and allow load on it (default: only this machine is allowed)")
}

func addUnguardedFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&targetfile.Unguarded, "unguarded", false, "agree once to run the service where nothing protects your stores or files, as on macOS")
}

func addStrictFlag(cmd *cobra.Command, strict *bool) {
	cmd.Flags().BoolVar(strict, "strict", false, "fail for a warning too: a wrong answer beside right data")
}
