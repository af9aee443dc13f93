// Package wire only forwards, to harness/internal/wire, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire].
package wire

import (
	"bufio"

	internal "github.com/idemstorm/idemstorm/harness/internal/wire"
)

// ErrCanceled is the cause of the end of a held step's context when its client asks to cancel the step. A database would answer with an error.
var ErrCanceled = internal.ErrCanceled

// ActionKind is what to do with a step.
type ActionKind = internal.ActionKind

const (
	// Forward passes the step on. It is the zero value.
	Forward = internal.Forward
	// CutBefore ends the connection; the store never sees the step.
	CutBefore = internal.CutBefore
	// CutAfter forwards the step, waits until the store has answered in full, and ends the connection without passing the answer on. A COPY from
	// the client needs the client's data for an answer, and is cut in flight instead.
	CutAfter = internal.CutAfter
	// CutInFlight forwards the step and ends the connection at once: the store may act on it or not.
	CutInFlight = internal.CutInFlight
	// Fail answers with Action.Code and does not forward the step. An open transaction is made to fail in the store too, so that the client's
	// later statements fail as they would after a real error.
	Fail = internal.Fail
)

// Action is a controller's decision on one step.
type Action = internal.Action

// End is how a step ended.
type End = internal.End

const (
	// Lost: the connection ended before the answer was complete. It is the zero value.
	Lost = internal.Lost
	// Answered: the store's answer was complete and is on its way to the client.
	Answered = internal.Answered
	// Withheld: the answer was complete, and the connection is cut instead.
	Withheld = internal.Withheld
	// Unsent: cut before forwarding.
	Unsent = internal.Unsent
	// InFlight: cut as soon as it was forwarded.
	InFlight = internal.InFlight
	// Injected: the proxy answered with an error.
	Injected = internal.Injected
)

// ChunkSize is the most that one read takes (bytes).
const ChunkSize = internal.ChunkSize

// CloseKind is how the client sees the end of its connection.
type CloseKind = internal.CloseKind

// The endings.
const (
	Quietly = internal.Quietly // an orderly close
	ByReset = internal.ByReset // a TCP reset, counted as one
)

// Conn is one client's connection, and the proxy's connection to the server for it.
type Conn = internal.Conn

// Guest is a client that has dialled an address of its own, with the user, the password and the database that it has
// there. A proxy accepts any log-in of a guest, and logs in to the server by itself.
type Guest = internal.Guest

// Names relates the users and databases of guests to those of a server. Many connections call it at once.
type Names = internal.Names

// Login is who connects to which database.
type Login = internal.Login

// State is the coarse condition of a path.
type State = internal.State

const (
	// Pass lets everything through, shaped by the lanes. It is the zero value.
	Pass = internal.Pass
	// Refuse resets every connection at once and every new one as it arrives.
	// The listener stays open, so that no other process can take the port. A client
	// sees "connection reset" where a closed port says "connection refused".
	Refuse = internal.Refuse
	// Hang holds every byte in both directions without closing anything. New
	// connections are accepted and stay silent. When the link heals, the held bytes
	// pass, as they do when a network comes back.
	Hang = internal.Hang
	// ResetBusy resets a connection as soon as something that its client sent was
	// forwarded. The server most likely acts on it, and its answer is lost. Some
	// clients (pgx) then send a CancelRequest, which may still stop the statement.
	ResetBusy = internal.ResetBusy
)

// Lane shapes one direction of every connection. The zero value shapes nothing.
type Lane = internal.Lane

// Flap alternates a link between its fault (Bad) and a clean path (Good),
// beginning with the fault. It is off unless both are positive.
type Flap = internal.Flap

// Link is the condition of the path between clients and server. The zero
// value is a clean path. A half-open path is one lane with Hold set.
type Link = internal.Link

// DialTimeout bounds the wait for the server to accept a connection.
const DialTimeout = internal.DialTimeout

// Options says where a proxy listens and where it leads to.
type Options = internal.Options

// Proxy is a path to a server. It passes every connection on, as its link allows.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(opts Options) (*Proxy, error) {
	return internal.Listen(opts)
}

// IsTLS says whether the first bytes of a client begin a TLS handshake.
func IsTLS(first []byte) bool {
	return internal.IsTLS(first)
}

// Stats counts what a proxy did since it began to listen. It shows whether a fault had an effect. All counts but Active only grow.
type Stats = internal.Stats

// Counters are what Stats are read from.
type Counters = internal.Counters

// FollowOptions says where a proxy for one protocol listens and which server it leads to.
type FollowOptions = internal.FollowOptions

// ErrNotFollowing is returned by SetController on a proxy that passes bytes unread.
var ErrNotFollowing = internal.ErrNotFollowing

// StepProxy is a proxy that follows a protocol, and asks a controller of type C about its steps.
type StepProxy[C any] = internal.StepProxy[C]

// Follow starts a proxy. run runs a connection that is followed, from the first byte of the session. The caller must Close the proxy.
func Follow[C any](o FollowOptions, run func(*StepProxy[C], *Conn, *bufio.Reader)) (p *StepProxy[C], err error) {
	return internal.Follow[C](o, run)
}

// Value is one column of a row, as people write it: 100, false, pending, NULL.
type Value = internal.Value

// Writer writes one direction of a connection. On a clean path it writes at once.
// Under a shaped link it queues copies, and a goroutine of the connection writes them
// when the link lets it. Once that queue is empty again, it writes at once as before.
//
// One goroutine at a time may call its methods.
type Writer = internal.Writer
