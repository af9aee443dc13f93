// Package history only forwards, to harness/internal/facts/history, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/facts/history].
package history

import (
	"iter"

	internal "github.com/idemstorm/idemstorm/harness/internal/facts/history"
)

// Read yields the events of a history file, or of path+Suffix when the run that wrote it never finished. Damage ends it with one last pair whose
// error wraps ErrTruncated or ErrCorrupt (or says that there is no such file), after everything that could be read.
// Events are the caller's to keep.
func Read(path string) iter.Seq2[Event, error] {
	return internal.Read(path)
}

// Scan is Read without garbage: an event, with its attempt and body, is valid only until the next iteration.
func Scan(path string) iter.Seq2[Event, error] {
	return internal.Scan(path)
}

// ScanOperations yields the operations of a plan file, with the same promises as Scan: an operation's Keys and Body are valid only until the next
// iteration.
func ScanOperations(path string) iter.Seq2[Operation, error] {
	return internal.ScanOperations(path)
}

// WriteOperations writes a plan file, replacing one of that name. Memory does not grow with the plan.
func WriteOperations(path string, ops iter.Seq[Operation]) error {
	return internal.WriteOperations(path, ops)
}

// AppendOperation appends o as one JSON object without a line end. A plan's digest is computed from these bytes, so they must not change.
func AppendOperation(b []byte, o *Operation) []byte {
	return internal.AppendOperation(b, o)
}

// Event is one line of a history file; exactly one field is set. A new kind of fact costs one field here, one codec line,
// and the invariant that uses it.
type Event = internal.Event

// Outcome says how an attempt ended, as the client saw it.
type Outcome = internal.Outcome

// The outcomes. Unsent and Cut are certain not to have reached the server as a request; Lost may have executed or not, and only rows tell.
const (
	Returned = internal.Returned // an answer was read whole
	Lost     = internal.Lost     // sent, and no whole answer: timed out, reset, given up
	Unsent   = internal.Unsent   // no connection could be made; nothing was sent
	Cut      = internal.Cut      // sent in part, and never the rest: its last bytes are missing
)

// The causes of lost, unsent and cut attempts.
const (
	CauseTimeout     = internal.CauseTimeout     // the operation's deadline passed
	CauseGaveUp      = internal.CauseGaveUp      // the client hung up, or broke off sending, as planned
	CauseReset       = internal.CauseReset       // the connection broke or was closed before the answer was whole
	CauseRefused     = internal.CauseRefused     // no connection could be made
	CauseInterrupted = internal.CauseInterrupted // the run was stopped
	CauseOther       = internal.CauseOther       // the answer was no HTTP, or too large
)

// Attempt is one HTTP request for an operation. Times are nanoseconds since the run's zero.
type Attempt = internal.Attempt

// Fault is a fault beginning or healing.
type Fault = internal.Fault

// Part is a part of the system under test, as far as invariants treat faults of it differently.
type Part = internal.Part

// The parts that a fault may affect.
const (
	PartStore    = internal.PartStore    // the paths to the key store
	PartDatabase = internal.PartDatabase // the handlers' paths to the database
	PartRecords  = internal.PartRecords  // stored keys: later requests find them changed, also after the fault
	PartJobs     = internal.PartJobs     // workers: a job that one was doing comes again only when its queue misses it
	PartOther    = internal.PartOther    // anything that leaves these alone: switches, clocks, the payment provider
)

// The phases of a fault. FaultStriking is written before the injection starts, FaultBegan when it is complete, FaultHealing before healing
// starts and FaultHealed after it is complete: [began, healing] lies wholly inside the fault, and the fault wholly inside [striking, healed].
const (
	FaultStriking = internal.FaultStriking
	FaultBegan    = internal.FaultBegan
	FaultHealing  = internal.FaultHealing
	FaultHealed   = internal.FaultHealed
)

// Note is anything else worth a line on the time axis: a phase began, a replica was started, the run was interrupted.
type Note = internal.Note

// The kinds of notes that invariants use.
const (
	NoteInterrupted   = internal.NoteInterrupted
	NoteFlag          = internal.NoteFlag          // a switch has its new value on every replica
	NoteErased        = internal.NoteErased        // the erasure of a user has returned
	NoteExpired       = internal.NoteExpired       // a final record came to the end of its life
	NoteRemoved       = internal.NoteRemoved       // an expired record in flight is gone, and its request was not executed
	NoteLate          = internal.NoteLate          // the machine was late until now
	NoteSentLate      = internal.NoteSentLate      // the requests of an open loop left too late to trust their latencies
	NoteHeaderGuessed = internal.NoteHeaderGuessed // the header in the text is not compared, because of a word in its name
	NoteCommitsSafe   = internal.NoteCommitsSafe   // what is acknowledged by now survives the crash that follows
	NoteCommitsStruck = internal.NoteCommitsStruck // the database server is about to be killed
)

// Held says that the first attempt of an operation was held between two of its statements: during [from, until] it had no answer, and did nothing.
type Held = internal.Held

// Row is one database row (or ledger line) as a fact: where it stands and what it says.
type Row = internal.Row

// Ref points at an attempt: operation id and attempt number (0: the operation as a whole).
type Ref = internal.Ref

// Schema is the version of the history and plan files.
const Schema = internal.Schema

// Suffix is appended to the name of a file that is still being written, or whose writer died.
const Suffix = internal.Suffix

// The errors that end reading early. Everything before the damage was yielded first.
var (
	ErrTruncated = internal.ErrTruncated // its writer was interrupted: what was read is right but incomplete
	ErrCorrupt   = internal.ErrCorrupt   // its content is invalid
)

// Operation is one request that a client wants to have executed. The plan fixes it before the run. It may take several attempts, all with the same key,
// path and body.
type Operation = internal.Operation

// Hold says where a request is held between two of its statements, and for how long.
type Hold = internal.Hold

// Stall is what happens to the process of a held request. The zero value leaves the process alone.
type Stall = internal.Stall

// The stalls.
const (
	StallPause = internal.StallPause // it is paused while the request is held, so that its other threads stand still too
	StallKill  = internal.StallKill  // it is killed, and started again
)

// Scope is what a key belongs to beside its user: an endpoint, with the variation of the operation if it has one.
func Scope(endpoint, variation string) string {
	return internal.Scope(endpoint, variation)
}

// ServiceUser as Operation.User sends the service token: a caller without a user.
const ServiceUser = internal.ServiceUser

// Text is the body of an answer for people. Frameworks answer errors with HTML pages, whose text says more than their beginning.
func Text(body []byte) string {
	return internal.Text(body)
}

// TraceHeader is the header of W3C Trace Context. Each request carries one, so that its trace can be found in the tracing system of the service.
const TraceHeader = internal.TraceHeader

// NoteTraces is the note of a run that sent trace contexts. Its text is the seed of their ids, which are therefore not stored for each attempt.
const NoteTraces = internal.NoteTraces

// Trace is the trace context of an attempt. The same seed, operation and attempt always give the same one.
func Trace(seed string, op int64, n int) string {
	return internal.Trace(seed, op, n)
}

// TraceID is the id of the trace in a trace context, or "" if it has none.
func TraceID(context string) string {
	return internal.TraceID(context)
}

// Writer writes a history file during the run. Its methods are safe for concurrent use. Its memory depends on the number of recorders, not on the
// length of the run.
//
// Lines of one recorder keep their order. Lines of different recorders may be in any order.
type Writer = internal.Writer

// Create starts a history file and replaces an existing one. The file is called path+Suffix until Close. After a crash it can be read up to a moment
// before the crash.
func Create(path string) (*Writer, error) {
	return internal.Create(path)
}

// Recorder takes the attempts of one goroutine.
type Recorder = internal.Recorder
