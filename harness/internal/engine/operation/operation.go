// Package operation begins, ends and confirms the operations of all probes.
//
// A probe chooses what to send and what to break. This package decides whether the data go back first, how long the
// work is awaited, which stores are read, and when a finding counts. Runner.Run shows the whole sequence.
package operation

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// Operation is one request or message that a client wants to have done, with all its attempts.
type Operation struct {
	Purpose Purpose
	// Prepare makes the key, and sends the setup requests. Without it, the last operation gets further attempts.
	Prepare func(context.Context) error
	// Send sends the attempts, in some order or with a fault.
	Send func(context.Context) (Sent, error)
	// Judge says what is wrong with the result. It is nil for an operation that only shows what is usual.
	Judge func(Result) Finding
}

// Run takes an operation from its beginning to its verdict. The explorer and the load generator do the sending
// themselves, so their probes call Begin, End and Confirm one by one.
func (r *Runner) Run(ctx context.Context, o Operation) (Result, error) {
	for range mostRuns {
		// Wait for earlier work, rewind or make a new key, and open the window of changes.
		if err := r.Begin(ctx, o.Purpose, o.Prepare); err != nil {
			return Result{}, err
		}
		sent, err := o.Send(ctx)
		if err != nil {
			return Result{}, err
		}
		// Wait for jobs, consumers and late writes, and read what has changed.
		ended, err := r.End(ctx, o.Purpose, sent)
		if err != nil || o.Judge == nil {
			return ended, err
		}
		// A finding that may have another cause must come again.
		again, err := r.Confirm(ctx, o.Judge(ended))
		if err != nil || !again {
			return ended, err
		}
	}
	return Result{}, errors.New("the operation had another finding each time that it was repeated")
}

// mostRuns bounds the runs of an operation whose findings never agree.
const mostRuns = 8

// Purpose says why an operation is sent. Runner.silence derives the wait from it.
type Purpose int

// The purposes of operations.
const (
	// WarmUp is an operation whose changes nobody compares. It leaves the open window as it is.
	WarmUp Purpose = iota
	// Trial is an operation that is judged: a schedule, a crash point, a round or a variation.
	Trial
	// Together is a trial of different requests, which is compared with their serial orders. See Runner.Pin.
	Together
	// Control is an operation without a race or a fault, which shows what is usual.
	Control
	// CarefulControl follows controls that have shown something unusual.
	CarefulControl
	// Experiment is an operation under changed conditions, for which no control exists.
	Experiment
	// Reference is the first operation of a test. Nothing is known yet about its work.
	Reference
	// Candidate tries one way to repeat the work of the Reference.
	Candidate
	// Load is many operations in one window.
	Load
)

func (p Purpose) isControl() bool { return p == Control || p == CarefulControl }

// Sent is what the sender knows when the attempts are over. Each field may be left out.
type Sent struct {
	Executed    bool   // an answer says that the operation was executed, so its work must come
	Promised    bool   // that answer says that the work comes later
	OtherRoutes bool   // some requests went to routes whose jobs no control has shown
	MayNeverEnd bool   // an invented answer may make a job fail again and again
	Answer      string // describes the answer in an error

	// Enough ends the wait as soon as the window shows all that the caller looks for.
	Enough func(effect.Window) bool
	// Grew reports whether the window of a Reference has new work since the last call.
	Grew func(effect.Window) bool
	// Inspect reads the evidence after the work has ended, and before the window closes or any row goes back.
	Inspect func(context.Context) error

	Fault      *Fault   // has struck a Trial
	Executions int      // of Load that has succeeded
	Traffic    *Traffic // of Load that follows a scenario
}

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

	took time.Duration // see Runner.Rest
}

// UnfinishedError describes work that may still come, and would then be taken for that of another operation.
type UnfinishedError string

func (e UnfinishedError) Error() string { return string(e) }
