package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/harness/verdict"
)

// endWithin is how long a command has after a signal to save its results. It lies after linger.LastRead, and so far
// below the promised 10 seconds that the system can end the program.
const endWithin = 9500 * time.Millisecond

// interimReport is the report of a command that saves its results as they come; nil for none.
var interimReport atomic.Pointer[string]

// untilSignal returns a context that ends at Ctrl-C, SIGTERM or SIGHUP. If the command is still busy endWithin later,
// as in a long computation, the program exits. That leaves nothing behind: each process and each temporary folder has
// a guard that cleans up when the program ends, in whatever way.
func untilSignal() context.Context {
	ending := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as nohup asks
		ending = append(ending, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ending...)
	context.AfterFunc(ctx, func() {
		defer stop()
		time.Sleep(endWithin)
		exit := func() { os.Exit(verdict.ExitInconclusive) }
		time.AfterFunc(100*time.Millisecond, exit) // the line may wait for a full pipe
		fmt.Fprintln(os.Stderr, "idemstorm: interrupted: the command did not finish in time, so its results may be incomplete")
		if report := interimReport.Load(); report != nil {
			fmt.Fprintln(os.Stderr, "Report so far:", *report)
		}
		exit()
	})
	return ctx
}
