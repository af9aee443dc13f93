package schedule

import "strings"

// OneLine is a statement's text without its line breaks and indentation.
func OneLine(sql string) string { return strings.Join(strings.Fields(sql), " ") }

// Step is one step of one actor, held or released.
type Step struct {
	Actor     int       `json:"actor"`
	Conn      int       `json:"conn"` // the n-th connection that the actor has used in this schedule, from 1
	Kind      Kind      `json:"kind"`
	Store     Store     `json:"store,omitempty"`
	SQL       string    `json:"sql"`            // for a Sync: the statements that it commits; for another store: what is sent there
	Form      string    `json:"form,omitempty"` // identifies what is sent to another store, whatever its values are; SQL is parsed for that
	Params    []string  `json:"params,omitempty"`
	Footprint Footprint `json:"-"`
	Writes    bool      `json:"writes,omitempty"` // it writes or locks rows, or may do so in a function
	Counts    bool      `json:"counts,omitempty"` // it asks its store for a number of rows

	InTransaction bool `json:"in_transaction,omitempty"` // it is part of a transaction that does not end by itself
	InLoop        bool `json:"-"`                        // it is in the middle of a loop, where a short test makes no switch
	Uncontested   bool `json:"-"`                        // the commit of its transaction is known to lose no conflict
	Role          Role `json:"role,omitempty"`

	Object string `json:"object,omitempty"` // what it works on, such as a collection, if its driver names that
	Sender string `json:"sender,omitempty"` // the companion that has sent it, while it worked on a call

	Source *Source `json:"source,omitempty"` // only in a finding, and only if the line is known
}

// Source is the line of the project's code that has sent a step.
type Source struct {
	File   string `json:"file"` // with slashes, from the working directory of the test, or else from the project
	Line   int    `json:"line"`
	Text   string `json:"text"`             // of the call that begins there, in one line
	Caller string `json:"caller,omitempty"` // the next line of the project on the stack, as in src/routes.ts:12
}

// Role says what a step does with a message.
type Role string

// The roles. A step that concerns no message has none.
const (
	Publishes    Role = "publish"
	Delivers     Role = "delivery"
	Acknowledges Role = "ack"
	Rejects      Role = "reject"
)

// Same tells whether s and t are the same step of one schedule.
func (s Step) Same(t Step) bool {
	return s.Actor == t.Actor && s.Conn == t.Conn && s.Kind == t.Kind && s.SQL == t.SQL
}

// Store is where a step goes.
type Store string

// The stores.
const (
	Postgres Store = ""
	Redis    Store = "redis"
	MySQL    Store = "mysql"
	HTTP     Store = "http"   // another service
	Memory   Store = "memory" // variables of the process
	Other    Store = "other"  // any other store
)

// Kind is the kind of a step.
type Kind string

// The kinds of step. An autocommitted write takes two: its statements run, and then they commit.
const (
	Statement Kind = "statement" // runs, and commits where it is not part of a transaction
	Execute   Kind = "execute"   // runs and stays uncommitted: its Commit is a step of its own
	Commit    Kind = "commit"    // the Sync that commits an Execute
	Expire    Kind = "expire"    // a key's time to live ends
)

// Blocked is a released step that waits for a lock.
type Blocked struct {
	Step Step  `json:"step"`
	On   []int `json:"on"` // the actors that hold it; empty if it is nobody in the schedule
}

// Ended is a step with what became of it.
type Ended struct {
	Step Step     `json:"step"`
	End  string   `json:"end"` // as the proxy names it: answered, withheld, …
	Tags []string `json:"tags,omitempty"`
	Rows int64    `json:"rows"`
	Code string   `json:"code,omitempty"` // SQLSTATE

	InFunction bool `json:"in_function,omitempty"` // it may have written, which only the code of a function shows

	None      bool `json:"none,omitempty"`      // it has found or changed nothing in its object
	Duplicate bool `json:"duplicate,omitempty"` // a unique index of its object has refused it

	Read  *Values `json:"read,omitempty"`  // of the first row that it returned
	Wrote *Values `json:"wrote,omitempty"` // what an UPDATE has set to a constant or a parameter
}

// Values are the numbers and short words of one row. They have the form of a table, whose columns redaction reads.
type Values struct {
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows"`
}

// Answer is what an actor got in the end.
type Answer struct {
	Actor  int    `json:"actor"`
	Status int    `json:"status,omitempty"` // HTTP status, as the contract reads the answer; 0 for a lost answer or a command
	Class  string `json:"class"`            // by the contract: fresh, replay, …; "lost"; for a command "done" or "failed"
	Body   string `json:"body,omitempty"`
	Trace  string `json:"trace,omitempty"` // id of the request's trace
	// Unsaved says that it is a success, and the rows of the work were not there yet.
	Unsaved bool `json:"unsaved,omitempty"`
	// Received is the status that the service sent, if it differs from Status.
	Received int `json:"received,omitempty"`
}

// Shown is the status that the service sent.
func (a Answer) Shown() int {
	if a.Received != 0 {
		return a.Received
	}
	return a.Status
}

// OtherDeliveries is listed as not checked by a test that sends only one of the deliveries of an operation.
const OtherDeliveries = "in this stage, different deliveries of one operation"

// Worked is the class of the answer of a job whose cycle has found work.
const Worked = "worked"
