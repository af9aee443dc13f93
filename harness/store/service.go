package store

import (
	"net"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// Service describes another service, which the service under test calls.
type Service struct {
	Call        target.Call      // says what answers, and which calls count
	Mail        mailbox.Mail     // of a mail server
	MailClients *mailbox.Clients // takes what they show; may be nil
	Ledger      *httpwire.Ledger // of all services of a testbed; nil if this one keeps its own evidence

	Undeclared bool // the target file does not name it, so no list says which of its calls count
	AnyHost    bool // it stands for all hosts that nobody has described, and gives neutral answers
	Companion  bool // it is the companion of its name

	// Places are those under once and not_compared in the target file.
	Places []string

	// ShowsItsWork says whether the changes of a service are captured, so that the calls to it are none. It may be nil.
	ShowsItsWork func(service string) bool
}

// Simulator is a store that answers in the place of a Service.
type Simulator interface {
	// Handler is what answers a call with a new key; nil if a real service does.
	Handler() http.Handler
	// ForgetKeys makes all keys new again.
	ForgetKeys()
}

// Inventor is a store that may invent answers, for hosts that nobody has described.
type Inventor interface {
	// Invent sets the text of these answers; "" is the usual one.
	Invent(text string)
}

// Caller is a Path to a Service. It has no link: faults change how the service behaves.
type Caller interface {
	// Calls is the proxy that each call passes.
	Calls() *httpwire.Proxy
	// Addr is the host:port to which the process connects.
	Addr() string
}

// Taker is a Path without a link that serves what a sealed process has dialled.
type Taker interface {
	Take(conn net.Conn, host string, port int)
}
