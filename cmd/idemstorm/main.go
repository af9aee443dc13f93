// Command idemstorm tests whether an Idempotency-Key endpoint executes at most once, and bundles an order server to
// be tested. Each command is one file that declares its flags and its help, and calls a package of cmd/internal.
package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/interrupt"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	programs "github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func main() {
	_ = programs.LeaveToChildren("PGOPTIONS") // it would change our own connections; the name is valid
	ctx := interrupt.UntilSignal()
	root := newRootCommand()
	stopPulse := console.StartPulse()
	root.SetOut(console.Stdout())
	ctx = testbed.WithCopies(withWaitsShown(testbed.WithPromptEnd(testbed.WithWarnings(ctx, console.Warn)), root))
	ran, err := root.ExecuteContextC(ctx)
	if failed := ctx.(io.Closer).Close(); failed != nil {
		console.Warn(failed.Error())
	}
	stopPulse()
	if ran.Name() != "test" { // a test writes them into the target file
		targetfile.WarnOfFoundStores()
	}
	os.Exit(report(err))
}

// report prints an error as one line and returns its exit code.
func report(err error) int {
	if err != nil && !exitcode.IsShown(err) {
		fmt.Fprintln(os.Stderr, "idemstorm:", console.OneLine(err))
	}
	if exitcode.NeedsHelp(err) {
		fmt.Fprintln(os.Stderr, "Help: idemstorm help troubleshooting")
	}
	return exitcode.Of(err)
}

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
		return console.Waits.Begin(w.For, w.LastLine)
	})
}
