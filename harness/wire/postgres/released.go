// Package pgwire only forwards, to harness/internal/wire/postgres, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire/postgres].
package pgwire

import internal "github.com/idemstorm/idemstorm/harness/internal/wire/postgres"

// Controller decides what happens to each step. Many connections call its methods at
// once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller = internal.Controller

// Outcome is the result of a step.
type Outcome = internal.Outcome

// ChangedRows tells from its command tag whether a statement changed rows. The tag of a SELECT does not show what a WITH before it wrote.
func ChangedRows(tag string) bool {
	return internal.ChangedRows(tag)
}

// Injectable lists the codes that Fail words as PostgreSQL does. Any other code is
// answered as an ERROR that says only that it was injected.
func Injectable() []string {
	return internal.Injectable()
}

// Options says where a proxy listens and which database it leads to.
type Options = internal.Options

// ErrNotFollowing is returned by SetController on a proxy that passes bytes unread.
var ErrNotFollowing = internal.ErrNotFollowing

// Proxy is the path of clients to a database.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(opts Options) (p *Proxy, err error) {
	return internal.Listen(opts)
}

// Control lists the first words of statements that read no rows and wait for no lock. They raise no conflict, no deadlock and no violated constraint.
var Control = *internal.Control

// Kind is the form of a step.
type Kind = internal.Kind

const (
	// Query is one message of the simple protocol. It may contain several
	// statements, and none of them can be held apart from the others.
	Query = internal.Query
	// Extended is a batch of extended-protocol messages with its Sync.
	Extended = internal.Extended
	// Flushed is a batch that the client ended with Flush; its Sync comes later.
	Flushed = internal.Flushed
	// Sync is a Sync alone: a client's own, or one split off (Step.Of). An
	// autocommitted statement of the extended protocol commits here, not before.
	Sync = internal.Sync
	// Call is a FunctionCall message.
	Call = internal.Call
)

// Conn identifies the connection that a step came over.
type Conn = internal.Conn

// Statement is one statement of a step.
type Statement = internal.Statement

// Param is one bound parameter. It may hold a secret, and is filled in only with
// Options.Params.
type Param = internal.Param

// Step is what the database receives in one piece. The proxy does not change it after
// the controller got it.
type Step = internal.Step

// TextReader sees the text of each query, and of each statement that is prepared, also where the proxy does not follow
// the protocol. The database gets the end of the text only when ReadSQL has returned. Many connections call it at once.
type TextReader = internal.TextReader

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Control = &Control
}
