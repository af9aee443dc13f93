// Package mailstore is the driver of a mail server that delivers nothing. It turns each mail into a call, so that mails
// are counted, held in a schedule and struck by faults as other calls are.
package mailstore

import (
	"cmp"
	"context"
	"net"
	"sync"

	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Driver has the faults of calls, since its steps are calls.
var Driver = store.Driver{
	Name: target.KindMail, Title: "SMTP", Field: "mail: {env: SMTP_URL, may_be: lost}", Service: true,
	Signs: peer.Signs{
		Schemes:  []string{"smtp", "smtps"},
		Ports:    []int{1025, 25, 465, 587, 2465, 2525, 2587},
		Programs: []string{"mailhog", "mailpit", "maildev", "mailcatcher", "smtp4dev", "mail", "email", "mailer"},
	},
	Start: func(_ context.Context, spec store.Spec) (store.Store, error) {
		clients := cmp.Or(spec.Service.MailClients, new(mailbox.Clients))
		return &Store{Store: callstore.New(spec), mail: spec.Service.Mail, clients: clients}, nil
	},
}

// Store has one server for each process.
type Store struct {
	*callstore.Store
	mail    mailbox.Mail
	clients *mailbox.Clients

	mu      sync.Mutex
	servers []*server
}

// Connect implements store.Store.
func (s *Store) Connect(context.Context, int) (store.Path, error) {
	calls, err := s.Listen()
	if err != nil {
		return nil, err
	}
	base := calls.URL()
	front, err := listen(func(subject string) string { return base + s.mail.Path(subject) }, s.mail, s.clients)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.servers = append(s.servers, front)
	return &path{calls, front, s.mail}, nil
}

// Close implements store.Store.
func (s *Store) Close(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, front := range s.servers {
		front.Close()
	}
	s.servers = nil
	return s.Store.Close(ctx)
}

// path is a mail server before a path for calls. It is a store.Caller, a store.Configurer and a store.Taker.
type path struct {
	callstore.Path
	front *server
	mail  mailbox.Mail
}

func (p *path) URL() string                               { return "smtp://" + p.Addr() }
func (p *path) Addr() string                              { return p.front.Addr() }
func (p *path) Variables() map[string]string              { return p.mail.Variables(p.Addr()) }
func (p *path) Take(conn net.Conn, host string, port int) { p.front.Take(conn, host, port) }

// Unsupported implements store.Limited.
func (p *path) Unsupported() (why string, sure bool) {
	return p.front.certificate.Refusal("mail"), false
}
