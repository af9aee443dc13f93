package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	programs "github.com/idemstorm/idemstorm/harness/process"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// waits names the programs for which this process has waited long.
var waits = &progress.Waits{To: os.Stderr, Clean: printable}

// withWaitsShown returns a context whose long waits are shown, unless the arguments ask for no progress.
func withWaitsShown(ctx context.Context, root *cobra.Command) context.Context {
	cmd, _, err := root.Find(os.Args[1:])
	if err != nil { // Execute reports it
		return ctx
	}
	isSet := func(name string) bool {
		flag := cmd.Flag(name)
		return flag != nil && flag.Value.String() == "true"
	}
	return programs.WithWatcher(ctx, func(w programs.Wait) (end func()) {
		if isSet("quiet") || isSet("json") {
			return func() {}
		}
		return waits.Begin(w.For, w.LastLine)
	})
}
