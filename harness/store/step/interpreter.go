package step

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Interpreted is a store whose steps cannot be described one by one. What such a step touches depends on its
// transaction, and on what the other requests have done.
type Interpreted interface {
	// Interpret begins to read steps for one explorer.
	Interpret(Explorer) Interpreter
	// Ending sums up an outcome.
	Ending(*Step, Outcome) Ending
}

// Explorer is what an interpreter shares with the steps to other stores.
type Explorer struct {
	// Learn adds what a step touches to what requests are known to touch.
	Learn func(f schedule.Footprint, text string)
	// Revise says that earlier steps touch more than was known.
	Revise func()
	// SharedPart leaves out of a footprint what no request notices.
	SharedPart func(schedule.Footprint) schedule.Footprint
	// Params shows the values of steps in schedules.
	Params bool
}

// Interpreter reads the steps to one store. Many connections call its methods at once.
type Interpreter interface {
	// Sight describes a step apart from any schedule.
	Sight(*Step) Sighting
	// Learn tells the explorer about a step that belongs to no schedule.
	Learn(*Step)
	// Follow begins to follow one connection during one schedule.
	Follow() Session
	// Reload asks the store again what its tables and functions are.
	Reload(context.Context) error
	// RacingTriggers names the code of the store whose result may differ from all schedules if two transactions commit
	// at the same time.
	RacingTriggers() []string
	// Disconnect closes the connection on which the store is asked. The next question opens a new one.
	Disconnect(context.Context)
}

// Sighting is what shows who has sent a step.
type Sighting struct {
	Form, Text string
	Works      bool // it runs something, and does not only prepare a statement or test its connection
	Neutral    bool // every sender has such steps: they begin or end a transaction, or set up a connection
	Begins     bool // a transaction
	Snapshot   bool // it asks for a level above READ COMMITTED
	Began      bool // a transaction was open before it
	Writes     bool
}

// Ending is how a step ended, as far as that shows the work of its sender.
type Ending struct {
	Rows     bool // it has found or changed some
	Changed  bool // rows or keys, for certain
	Nothing  bool // it has changed nothing, for certain
	Failed   bool // it was refused, or never reached the store
	Open     bool // its transaction goes on
	Reverted bool // it has rolled its transaction back
	Routine  bool // pools send such a step whenever a connection returns to them
}

// Session follows one connection. One goroutine at a time calls its methods.
type Session interface {
	// Describe returns nil for a step that no other session can observe. snapshot says that its transaction is above
	// READ COMMITTED, by a step that this session has not seen.
	Describe(s *Step, snapshot bool) *Described
	// Released notes that a step goes to the store.
	Released(*Described)
	// Ended notes the end of a step. held is nil if the step has passed unheld; the result is then zero.
	Ended(s *Step, o Outcome, held *Described) Result
	// State is what the steps so far have left.
	State() State
}

// Described is a step in its transaction.
type Described struct {
	Step       schedule.Step
	Work       schedule.Footprint // what it touches while its transaction works
	Unfinished bool               // a later step of its own ends it, although no transaction was begun
	Asks       string             // see Step
	Caveat     string             // see Step
}

// Result is what the end of a held step means for a schedule.
type Result struct {
	Frees      bool     // it may have released locks
	Notifies   bool     // it may have sent messages to sessions that listen
	InFunction bool     // it may have written in a function, which its answer does not show
	Bound      []string // the values that it has sent; they may hold secrets
}

// State is that of a connection.
type State struct {
	InTransaction bool // that began in this schedule
	Wrote         bool // that transaction has changed rows
	Listens       bool // it gets notifications
}
