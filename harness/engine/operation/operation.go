// Package operation begins, ends and confirms the operations of all probes.
//
// A probe chooses what to send and what to break. A Runner calls the parts that decide the rest: reset gives an
// operation its data, ratelimit and speed prepare the processes, keeper restarts them, wait finds the end of the work,
// and confirm says when a finding counts. No part imports this package. run.go shows the sequence, and runner.go joins
// the parts.
package operation

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Runner runs the operations of one testbed while a probe has it. Several goroutines may send warm-ups unless
// Traits.Exclusive. They may end and conclude trials only if, besides, no changes are captured.
type Runner interface {
	// Run takes an operation from its beginning to its verdict: Begin, the attempts, and Conclude.
	Run(context.Context, Operation) (Result, error)
	// Begin resets the data, calls prepare, and opens the window. With a nil prepare, the last operation goes on.
	Begin(ctx context.Context, p Purpose, prepare func(context.Context) error) error
	// Conclude ends, judges and confirms an operation. If that must run again, it tells the explorer or UntilJudged
	// by explore.ErrRepeat. Nothing else returns that error.
	Conclude(context.Context, Purpose, Sent, Judge) (Result, error)
	// End waits for the work of an operation, and reads its changes. The window of a trial or of traffic stays open.
	End(context.Context, Purpose, Sent) (Result, error)
	// ConfirmBy confirms a finding whose trial is over. reproduces repeats that trial.
	ConfirmBy(ctx context.Context, f Finding, reproduces func() (bool, error)) (counts bool, _ error)
	// Await waits for something else than the end of an operation. Its only error is that of the context.
	Await(context.Context, wait.Condition) error

	// Client returns a client for single requests. Each of its new keys begins an operation.
	Client(Purpose) *service.Client
	// Gauge counts the requests to a server, from 1. Each other sender must use it.
	Gauge(server int) throttle.Gauge
	// Limited is an error once a rate limit has stopped the runner.
	Limited() error

	// Observe begins to capture all stores but the named stores. It replaces an earlier capture.
	Observe(ctx context.Context, started time.Time, without ...*store.Named) *observe.Observer
	// Changes returns what the open window has so far. EndWindow also opens the next window, and Reopen undoes that.
	Changes(context.Context) effect.Window
	EndWindow(context.Context) effect.Window
	Reopen(context.Context, effect.Window)

	// Expect and Adopt add measurements. Shorten replaces the short sleeps, also for the open operation.
	Expect(Waits)
	Adopt(wait.Timing)
	Shorten(speed.Sleeps) error
	Configure(Options)
	Waits() Waits
	Traits() Traits

	Testbed() *testbed.Testbed
	Keeper() *keeper.Keeper      // of its processes
	Observer() *observe.Observer // nil before Observe
	// Close ends the capture, and leaves the data as they are.
	Close(context.Context) error
}

// Operation is one request or message that a client wants to have done, with all its attempts.
type Operation struct {
	Purpose Purpose
	// Prepare makes the key, and sends the setup requests. Without it, the last operation gets further attempts.
	Prepare func(context.Context) error
	// Send sends the attempts, in some order or with a fault.
	Send func(context.Context) (Sent, error)
	// Judge is nil for an operation that only shows what is usual.
	Judge Judge
}

// As returns the operation with another purpose.
func (o Operation) As(p Purpose) Operation {
	o.Purpose = p
	return o
}

// Judge says what is wrong with the result of an operation.
type Judge func(context.Context, Result) (Finding, error)

// Result is how an operation has ended.
type Result struct {
	// Window has the committed changes, the calls and the messages. A WarmUp has none.
	Window effect.Window
	// Rows are the net changes of Together in the stores that hold rows or documents.
	Rows []store.RowChange
	// Drawn are the numbers that their sequences have given out meanwhile.
	Drawn []serial.Drawn
	// Unfinished says which work has not ended; nil if all has.
	Unfinished error
	// Took is the time from the opening of the window to the end of the work.
	Took time.Duration

	// Run copies these two from Sent, also after an error.
	Executed bool
	Answer   string
}

// The parts define these words of an operation.
type (
	Purpose = wait.Purpose
	Sent    = wait.Sent
	Finding = confirm.Finding
)

// Package wait explains the purposes.
const (
	WarmUp         = wait.WarmUp
	Trial          = wait.Trial
	Together       = wait.Together
	Control        = wait.Control
	CarefulControl = wait.CarefulControl
	Experiment     = wait.Experiment
	Reference      = wait.Reference
	Candidate      = wait.Candidate
	Load           = wait.Load
)
