// Package step is what a process sends to a store, in one form for all protocols. A driver describes each step. The
// explorer and the faults decide what happens to it.
package step

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller decides what happens to each step. Many connections call its methods at once.
type Controller interface {
	// Decide is called before a step is passed on, and holds it until it returns. ctx ends when the connection is gone.
	Decide(ctx context.Context, s *Step) wire.Action
	// Ended is called once for every step that was decided, before the process can see the answer.
	Ended(s *Step, o Outcome)
}

// Step is one statement, command, call or message.
type Step struct {
	Store       schedule.Store
	Conn        uint64 // of the connection; counts from 1
	Role        Role
	Queue       string // of a step with a role
	Redelivered bool   // the broker has delivered its message before
	Setup       bool   // no other client can observe it, such as a log-in or a heartbeat; it is never held

	Text string // for people, without the values that may be secrets
	Form string // equal for steps that differ only in their values
	Asks string // equal whenever a request sends the step again to wait for another one; "" if it never does

	Footprint     schedule.Footprint // the zero value stands for the whole store; see Touching
	Writes        bool               // it may write
	InTransaction bool               // it is part of a transaction that does not end by itself

	// Analysis fills in the fields that take time to find. Faults and traces do without them; see Analyse.
	Analysis func(context.Context, *Step)

	// A driver may leave out all that follows.
	Server string // the address that its client has dialled, if that is the service's own
	Full   string // Text with the values
	Brief  string // Text for traces, known without analysis
	Name   string // tells the durable effects of a request apart, if Form may hold an id or needs analysis
	Keyed  string // the command with the names of its keys, if Form has none
	Object string // what it works on, such as a collection
	Caveat string // what a schedule with this step leaves unexplored
	Upsert string // where it creates what it does not find, and by which fields it looks, as in shop.payments(key)
	Callee string // the kind of process that works on it, if that belongs to the service too
	Counts bool   // it asks for a number of rows
	Wait   Wait
	Queues bool // other steps of its process may wait behind it, since its clients share one connection

	IsFollowed func() bool // reports whether such a step waits now

	Raises func(code string) string // the store's own code for an error, such as a SQLSTATE; "" if the step cannot end with it

	Interpreted Interpreted // describes the step in schedules, in the place of the fields above
	Native      any         // for the driver itself

	// These concern SQL.
	SQL     string          // as it was sent
	Params  func() []string // reads the values that SQL leaves out, apart from NULL, while the step is held; may be nil
	Began   bool            // a transaction was open before it
	Neutral bool            // it only begins or ends a transaction
	Splits  bool            // it writes and commits at once, and wire.Action.SplitSync can hold the commit apart
}

// Analyse completes a step. Only Decide may call it.
func (s *Step) Analyse(ctx context.Context) {
	if analysis := s.Analysis; analysis != nil {
		s.Analysis = nil
		analysis(ctx, s)
	}
}

// Wait says how a step may wait for other clients.
type Wait struct {
	Locks   LockWatcher // can tell whether Session waits; nil if the store has no locks
	Session int32
	Timed   bool // it gives up after a time
	Limits  bool // it may make later steps do so
	Unseen  bool // it may wait, and the store cannot be asked
	ForWork bool // it waits until another client brings something, so holding it would order nothing
	Polls   bool // if it only reads, a request may repeat it any number of times until another one is done
}

// LockWatcher is a store that tells which of its sessions wait for a lock.
type LockWatcher interface {
	// Blockers returns the sessions that each of these waits for. One that does not wait has none.
	Blockers(ctx context.Context, sessions []int32) (map[int32][]int32, error)
	// Waiting counts all sessions that wait.
	Waiting(context.Context) (int, error)
}

// AnyTransaction as a blocker says that any session with an open transaction may hold the lock.
const AnyTransaction = -1

// Passive is a Controller that only watches, so that a proxy need not take pipelines apart.
type Passive interface {
	Controller
	Passive()
}

// Touching is the footprint of a step that uses one thing, such as a queue, and whose change others see at once. Two
// such steps commute if they use different things, or if both only read.
func Touching(thing string, writes bool) schedule.Footprint {
	as := schedule.Sees
	if writes {
		as |= schedule.Locks | schedule.Deletes
	}
	f := schedule.Footprint{Uses: []schedule.Use{{Of: thing, As: as}}}
	return f.Union(f.End())
}

// Role says what a step does with a message.
type Role = schedule.Role

// The roles. A step that concerns no message has none.
const (
	Publishes    = schedule.Publishes
	Delivers     = schedule.Delivers // the only step that goes from the store to the process
	Acknowledges = schedule.Acknowledges
	Rejects      = schedule.Rejects
)

// Outcome is how a step ended.
type Outcome struct {
	End   wire.End
	Tags  []string      // the answer, in a few words
	Code  string        // of the store's error; "" for none
	Rows  int64         // that it has found or changed; also keys, documents or messages
	Wrote bool          // it has changed something
	After durable.State // of its connection's transaction; Committed outside of one

	// A driver may leave out all that follows.
	Message   string       // of the store's error; it may hold secrets
	Perhaps   bool         // Wrote is only possible, because the answer does not tell
	Found     bool         // it has found or changed something that Rows does not count
	None      bool         // it has found or changed nothing in the Object of its step
	Duplicate bool         // a unique index has refused it
	Brief     string       // the answer without values, if Tags has some
	Row       []wire.Value // the first that was returned; it may hold secrets
	Native    any          // see Step
	// Expiring lists the keys that the step may have written, and that live for at most a time. The name of a key may
	// contain that of the operation.
	Expiring func(ctx context.Context, within time.Duration, operation string) ([]Expiring, error)
}

// Expiring is a key with a time to live.
type Expiring struct {
	Key     string
	Lives   time.Duration
	Touches schedule.Footprint
	Drop    func(context.Context) string // ends the time to live, and says what became of the key
}

// Brief is how long a key may live that is no lock. Some libraries try out with such a key what the server can do.
const Brief = 100 * time.Millisecond

// Reached reports whether the store has carried a step out.
func Reached(end wire.End) bool {
	return end == wire.Answered || end == wire.Withheld || end == wire.InFlight
}

// Survives reports whether the connection of a step stays open.
func Survives(end wire.End) bool { return end == wire.Answered || end == wire.Injected }
