// Package interrupt ends a command in time after a signal, and keeps the result that it has so far.
package interrupt

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/reports/model"
)

// endWithin is how long a command has after a signal to save its results. It lies after linger.LastRead, and so far
// below the promised 10 seconds that the system can end the program.
const endWithin = 9500 * time.Millisecond

// InterimDir is the folder of a command that saves its results as they come; nil for none.
var InterimDir atomic.Pointer[string]

// showInterim prints the summary that was last saved, since no time is left to make another.
func showInterim(w io.Writer, dir string) {
	summary, _ := os.ReadFile(filepath.Join(dir, model.MarkdownFile)) // the report may exist without it
	fmt.Fprintf(w, "%sReport so far: %s\n", summary, filepath.Join(dir, model.HTMLFile))
}

// UntilSignal returns a context that ends at Ctrl-C, SIGTERM or SIGHUP. If the command is still busy endWithin later,
// as in a long computation, the program exits. That leaves nothing behind: each process and each temporary folder has
// a guard that cleans up when the program ends, in whatever way.
func UntilSignal() context.Context {
	ending := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as nohup asks
		ending = append(ending, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ending...)
	context.AfterFunc(ctx, func() {
		defer stop()
		time.Sleep(endWithin)
		dir := InterimDir.Load()
		code := interimExit(dir)
		exit := func() { os.Exit(code) }
		time.AfterFunc(100*time.Millisecond, exit) // the line may wait for a full pipe
		fmt.Fprintln(os.Stderr, "idemstorm: interrupted: the command did not finish in time, so its results may be incomplete")
		if dir != nil {
			showInterim(os.Stderr, *dir)
		}
		exit()
	})
	return ctx
}

// EndsBeforeSignal waits for work that takes no context, such as a parser or a prompt. After a signal the work is left
// to end with the process.
func EndsBeforeSignal(ctx context.Context, work func()) bool {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		work()
	}()
	select {
	case <-ended:
		return true
	case <-ctx.Done():
		return false
	}
}
