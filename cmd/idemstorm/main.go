// Command idemstorm tests whether an Idempotency-Key endpoint executes at most once, and bundles an order server to
// be tested. Each command is one file that reads flags, calls the packages that do the work, and sets the exit code.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

func main() {
	ctx := untilSignal()
	root := newRootCommand()
	stopPulse := startPulse()
	root.SetOut(screen{pulse.Follow(os.Stdout), terminal().Color})
	ctx = testbed.WithCopies(withWaitsShown(testbed.WithPromptEnd(testbed.WithWarnings(ctx, warn)), root))
	ran, err := root.ExecuteContextC(ctx)
	if failed := ctx.(io.Closer).Close(); failed != nil {
		warn(failed.Error())
	}
	stopPulse()
	if ran.Name() != "test" { // a test writes them into the target file
		warnOfFoundStores()
	}
	os.Exit(report(err))
}

// report prints an error as one line and returns its exit code.
func report(err error) int {
	if err != nil && !shown(err) {
		fmt.Fprintln(os.Stderr, "idemstorm:", oneLine(err))
	}
	if errors.As(err, new(startError)) {
		fmt.Fprintln(os.Stderr, "Help: idemstorm help troubleshooting")
	}
	return exitCode(err)
}

// startError is followed by the command that prints the page about such errors.
type startError struct{ error }

func (e startError) Unwrap() error { return e.error }

// withHelp marks an error about the service or its target file. Other errors have no exit code yet.
func withHelp(err error) error {
	if errors.As(err, new(*exitError)) {
		return startError{err}
	}
	return err
}

func exitCode(err error) int {
	var exit *exitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &exit):
		return exit.code
	}
	return exitUsage // cobra's own errors are about flags and arguments
}

// shown reports whether the user has seen the error already.
func shown(err error) bool { return errors.Is(err, errShown) }

func oneLine(err error) string { return strings.Join(strings.Fields(printable(err.Error())), " ") }
