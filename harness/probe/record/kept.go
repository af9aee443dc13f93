package record

import (
	"net/http"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Kept is a request that has succeeded, and has changed something.
type Kept struct {
	Request
	Name     string // of its operation, such as POST /graphql refund
	Route    string
	State    *userdata.State // before it
	Changes  []effect.Change
	Signer   webhook.Signer // zero unless it is shown to be signed
	Senders  []http.Header  // the credentials that were used nearest to it, its own first
	Status   int            // of its answer
	Redirect string         // a pattern for the page to which that leads, such as /orders/*; "" for none

	Session   Session      // how it got its credentials
	Prepared  []Prepared   // the ways to make what it needs anew, the most thorough one first
	OwnServer bool         // it may have gone to a server that the command has started itself
	Sight     replay.Sight // of the data of that server

	// StartCalls are the kinds of calls that the process had made before any request wrote, and that this one has not made.
	StartCalls []string

	Shrunk      bool // it has small files in place of its uploads
	OnlySession bool // it has changed its session, and besides at most the time of a visit

	// MayBeIgnored says that it has shown no change, unlike other types at its route. Webhooks ignore most types.
	MayBeIgnored bool

	Equal      int      // further successes that have done the same
	EqualNames []string // of those that have another intent or route

	form       string   // its shape
	data       []string // the words by which the service has asked for rows, such as a user's name; a set
	literal    string   // its route with those words, such as POST /profiles/soh/follow; "" if its path has none
	did        behaviour
	trace      trace
	hasNewMark bool        // it has changed a place that no earlier request of its route has; see route.noteMarks
	visited    [][2]string // the rows of which it has only moved a time to the present, each with its table
	traits     traits
	varying    []string // the fields in which the requests differ that it stands for; a set
	sparing    *Kept    // the same operation, which leaves enough for a retry; nil for none

	at      int // its place among the requests with credentials
	ordinal int // and among those of its route, from 1
	heard   *exchange

	others, losers []Request // later successes and refusals of its route
}

// Number is its place among all successes.
func (k *Kept) Number() int { return k.heard.number }

// Missed is a route of which no request was kept.
type Missed struct {
	Name, Why string
	Reads     bool // it may not exist, so the verdict does not need it
	Failed    bool // it was called, and refused
}

const neverCalled = "it was never called"

// HasSucceeded reports whether only a limit of the recording has left the route out.
func (m Missed) HasSucceeded() bool { return !m.Failed && !m.Reads && m.Why != neverCalled }

// Recording is what a source has sent.
type Recording struct {
	Kept    []*Kept
	Quiet   []*Kept // a success of each other route, GETs aside. It has shown no change, which may only be late
	Reads   []*Kept // the last success of some routes that only read. They have no state
	Missed  []Missed
	Steps   []flow.Step // each success whose changes were looked at
	Heard   int         // requests of any kind
	Ended   error       // of the command; nil if it has succeeded
	Refused string      // names the servers of this machine from which the command was kept; "" for none
	Full    string      // the limit at which it has stopped keeping requests; "" for none

	Failed   bool     // a server has answered with 5xx
	Notes    []string // sentences about requests that belong to no route
	Settings Settings

	Crowded bool   // a click has written while another request was open
	Stale   string // the first saved click that no longer does what it did, and how; "" for none
}
