// Package mailbox has the field mail of target files. The server is in store/mail.
package mailbox

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/news"
)

// Method is the method of the call that stands for a mail.
const Method = "MAIL"

// What may happen to a mail after a failure. A sender that has lost the server's answer must risk one of the two.
const (
	Lost     = "lost"
	Repeated = "repeated"
)

// Mail says how the service gets the address of a mail server that counts its mails, and what it promises of them.
type Mail struct {
	Env     string   `yaml:"env"`      // variable for the URL, smtp://127.0.0.1:2525
	HostEnv string   `yaml:"host_env"` // variable for the host
	PortEnv string   `yaml:"port_env"` // variable for the port
	MayBe   string   `yaml:"may_be"`   // lost: but never repeated; repeated: but never lost
	Once    []string `yaml:"once"`     // a part of the subject of each mail that an operation sends; default: it sends one mail

	StartTLS bool  `yaml:"starttls"` // offer STARTTLS, with a certificate of the test; without it, only clients that insist get TLS
	Login    *bool `yaml:"login"`    // offer a log-in without TLS; default true, until a client hangs up at that offer

	dialled bool // the service has an address of its own for the server
}

// Clients is what the clients of a service have shown to its mail servers. It is safe for concurrent use.
type Clients struct {
	LeftAtLogin atomic.Bool // one has hung up when it was offered a log-in
	WentOn      atomic.Bool // one has logged in, or has begun a mail
	Left        news.Signal // follows NoteLeft
}

// NoteLeft follows a client that has hung up at the offer of a log-in.
func (c *Clients) NoteLeft() {
	c.LeftAtLogin.Store(true)
	c.Left.Announce()
}

// NeedsNoLogin reports whether the offer of a log-in keeps the service from sending. A client with empty credentials
// works only without that offer, and others work only with it.
func (c *Clients) NeedsNoLogin(m Mail) bool {
	return m.Login == nil && c.LeftAtLogin.Load() && !c.WentOn.Load()
}

// Dialled returns the settings for a server that needs no variable.
func (m Mail) Dialled() Mail {
	m.dialled = true
	return m
}

// Nameless is the Service of a server that has no variable.
const Nameless = "SMTP"

// Service is the name of the mail server among the services that are called; "" if there is none.
func (m Mail) Service() string {
	if m.dialled {
		return cmp.Or(m.Env, m.PortEnv, Nameless)
	}
	return cmp.Or(m.Env, m.PortEnv)
}

// Variables are those that lead to a server at host:port.
func (m Mail) Variables(addr string) map[string]string {
	host, port, _ := net.SplitHostPort(addr)
	all := map[string]string{m.Env: "smtp://" + addr, m.HostEnv: host, m.PortEnv: port}
	delete(all, "")
	return all
}

var noLetters = regexp.MustCompile(`[^A-Za-z0-9]+`)

// Path is the path of the call for a mail. It names the first line of Once that the subject contains.
func (m Mail) Path(subject string) string {
	if len(m.Once) == 0 {
		return "/any-subject"
	}
	i := slices.IndexFunc(m.Once, func(part string) bool { return strings.Contains(subject, part) })
	if i < 0 {
		return "/other-subject"
	}
	return fmt.Sprintf("/%d-%s", i+1, noLetters.ReplaceAllString(m.Once[i], "-"))
}

// Counted are the calls that stand for counted mails, each as method and path.
func (m Mail) Counted() (calls []string) {
	if len(m.Once) == 0 {
		return []string{Method + " " + m.Path("")}
	}
	for _, part := range m.Once {
		calls = append(calls, Method+" "+m.Path(part))
	}
	return calls
}

// Kinds are the names of these calls in the ledger, if mails may be Lost or Repeated as asked.
func (m Mail) Kinds(mayBe string) (kinds []string) {
	if m.MayBe == mayBe {
		for _, call := range m.Counted() {
			kinds = append(kinds, call+" at "+m.Service())
		}
	}
	return kinds
}

// MayRepeat reports whether a kind of call is a mail that may be repeated.
func (m Mail) MayRepeat(kind string) bool { return slices.Contains(m.Kinds(Repeated), kind) }
