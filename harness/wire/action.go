package wire

import (
	"errors"
	"time"
)

// ErrCanceled is the cause of the end of a held step's context when its client asks to cancel the step. A database would answer with an error.
var ErrCanceled = errors.New("wire: the client canceled the step")

// ActionKind is what to do with a step.
type ActionKind uint8

const (
	// Forward passes the step on. It is the zero value.
	Forward ActionKind = iota
	// CutBefore ends the connection; the store never sees the step.
	CutBefore
	// CutAfter forwards the step, waits until the store has answered in full, and ends the connection without passing the answer on. A COPY from
	// the client needs the client's data for an answer, and is cut in flight instead.
	CutAfter
	// CutInFlight forwards the step and ends the connection at once: the store may act on it or not.
	CutInFlight
	// Fail answers with Action.Code and does not forward the step. An open transaction is made to fail in the store too, so that the client's
	// later statements fail as they would after a real error.
	Fail
)

// String names the verb as schedules do.
func (v ActionKind) String() string {
	return [...]string{"forward", "cut-before", "cut-after", "cut-in-flight", "fail"}[v]
}

// Action is a controller's decision on one step.
type Action struct {
	Verb  ActionKind
	Delay time.Duration // waited before the verb
	Code  string        // for Fail: an error of the store
	Hold  time.Duration // for CutAfter of an HTTP call: the connection stays open and silent for so long, unless the caller gives up earlier
	// SplitSync concerns PostgreSQL alone. It replaces the Sync of an extended step that runs a statement by a Flush. The client gets the answers,
	// nothing is committed, and the Sync becomes a step of its own. It has no effect on other steps.
	SplitSync bool
}

// End is how a step ended.
type End uint8

const (
	// Lost: the connection ended before the answer was complete. It is the zero value.
	Lost End = iota
	// Answered: the store's answer was complete and is on its way to the client.
	Answered
	// Withheld: the answer was complete, and the connection is cut instead.
	Withheld
	// Unsent: cut before forwarding.
	Unsent
	// InFlight: cut as soon as it was forwarded.
	InFlight
	// Injected: the proxy answered with an error.
	Injected
)

// String names the end in lower case.
func (e End) String() string {
	return [...]string{"lost", "answered", "withheld", "unsent", "in-flight", "injected"}[e]
}
