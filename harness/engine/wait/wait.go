// Package wait says when the work of an operation has ended.
//
// A service may go on working after its answer. For example, POST /orders returns 202, and a job sends the mail 300 ms
// later. A Waiter waits for a fact that ends such work, such as an empty queue. Where no fact does, it waits for the
// silence that the Profile of the service gives.
package wait

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Waiter is one way to wait for the work of an operation. Work.waiterFor lists the ways.
type Waiter interface {
	// Wait returns at the end of the work, or when ctx ends. The caller asks ctx.
	Wait(ctx context.Context, p Purpose, sent Sent) (Completion, error)
}

// Completion is how a wait has ended.
type Completion struct {
	// Unfinished says which work has not ended, such as ErrQueued. It is nil if all work has ended.
	Unfinished error
}

// UnfinishedError describes work that may still come, and would then be taken for that of another operation.
type UnfinishedError string

func (e UnfinishedError) Error() string { return string(e) }

// ErrQueued says that a job library or a broker still has work.
const ErrQueued = UnfinishedError("the service has queued work for itself, and has not finished it. " +
	"If that takes longer, write effects_within: 1m")

// Purpose says why an operation is sent. Profile.silence derives the wait from it.
type Purpose int

// The purposes of operations.
const (
	// WarmUp is an operation whose changes nobody compares. It leaves the open window as it is.
	WarmUp Purpose = iota
	// Trial is an operation that is judged: a schedule, a crash point, a round or a variation.
	Trial
	// Together is a trial of different requests, which is compared with their serial orders. See reset.Pins.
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

// IsControl is true for Control and CarefulControl.
func (p Purpose) IsControl() bool { return p == Control || p == CarefulControl }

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
