package mailstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"mime"
	"net"
	"net/http"
	"net/mail"
	"strings"
	"sync"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
)

const (
	maxMail       = 32 << 20 // bytes
	maxRecipients = 1000
)

// server accepts mails on the loopback interface, with any password.
type server struct {
	listener net.Listener
	smtp     *smtp.Server
	cancel   context.CancelFunc
	guests   guests
	served   sync.WaitGroup

	certificate store.Certificate
}

// listen starts a server. urlOf is where the call for a mail with a subject goes. It accepts STARTTLS and any log-in,
// also if its settings do not offer them. The caller must Close it.
func listen(urlOf func(subject string) string, m mailbox.Mail, clients *mailbox.Clients) (*server, error) {
	socket, err := loopback.Listen("")
	if err != nil {
		return nil, fmt.Errorf("listen for mails: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &server{listener: listener{socket, m.StartTLS}, cancel: cancel, guests: guests{make(chan net.Conn), ctx.Done(), socket.Addr()}}
	s.smtp = smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		_, secure := c.TLSConnectionState()
		if secure {
			s.certificate.NoteTrust()
		}
		conn := clientOf(c.Conn())
		if !secure && !conn.offerTLS {
			conn.leftAtOffer = clients.NoteLeft
		}
		return &session{ctx: ctx, conn: conn, urlOf: urlOf, clients: clients, offersLogin: secure || m.Login == nil || *m.Login}, nil
	}))
	s.smtp.Domain, s.smtp.AllowInsecureAuth, s.smtp.EnableSMTPUTF8 = "localhost", true, true
	s.smtp.MaxMessageBytes, s.smtp.MaxLineLength, s.smtp.MaxRecipients = maxMail, maxMail, maxRecipients
	s.smtp.TLSConfig = s.certificate.Config()
	s.smtp.ErrorLog = log.New(io.Discard, "", 0) // broken connections are part of the test
	for _, l := range []net.Listener{s.listener, s.guests} {
		s.served.Go(func() { _ = s.smtp.Serve(l) }) // ends with Close
	}
	return s, nil
}

// Addr is host:port.
func (s *server) Addr() string { return s.listener.Addr().String() }

// Close ends all connections.
func (s *server) Close() {
	s.cancel()
	_ = s.smtp.Close()
	_ = s.listener.Close() // Serve may not have taken it yet
	s.served.Wait()
}

// session implements smtp.AuthSession.
type session struct {
	ctx   context.Context
	conn  *client
	urlOf func(subject string) string
	to    []string

	clients     *mailbox.Clients
	offersLogin bool
}

func (*session) Logout() error { return nil }
func (s *session) Reset()      { s.to = nil }

func (s *session) Mail(string, *smtp.MailOptions) error {
	s.clients.WentOn.Store(true)
	return nil
}

func (s *session) AuthMechanisms() []string {
	if !s.offersLogin {
		return nil
	}
	return []string{sasl.Plain, sasl.Login}
}

func (s *session) Auth(mechanism string) (sasl.Server, error) {
	s.clients.WentOn.Store(true)
	switch mechanism {
	case sasl.Plain:
		return sasl.NewPlainServer(func(_, _, _ string) error { return nil }), nil
	case sasl.Login:
		return &login{questions: []string{"Username:", "Password:"}}, nil
	case "CRAM-MD5": // it is not offered, but some clients are set to use it
		return &login{questions: []string{"<1.1@localhost>"}}, nil
	}
	return nil, smtp.ErrAuthUnknownMechanism
}

// login is the server's side of AUTH LOGIN and CRAM-MD5. The client may send the user's name with the command.
type login struct{ questions []string }

func (l *login) Next(response []byte) (challenge []byte, done bool, err error) {
	if response != nil {
		l.questions = l.questions[1:]
	}
	if len(l.questions) == 0 {
		return nil, true, nil
	}
	return []byte(l.questions[0]), false, nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = append(s.to, to)
	return nil
}

// Data hangs up if the call fails. An error reply would promise that the mail was not accepted, and it may have been.
func (s *session) Data(r io.Reader) error {
	message, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(message.Body)
	if err != nil {
		return err
	}
	subject := message.Header.Get("Subject")
	if decoded, err := new(mime.WordDecoder).DecodeHeader(subject); err == nil {
		subject = decoded
	}
	text := mailbox.Message{To: strings.Join(s.to, ", "), Subject: subject, Text: string(body)}.Body()
	if err := s.call(s.urlOf(subject), text); err != nil {
		return errors.Join(err, s.conn.Close())
	}
	return nil
}

func (s *session) call(url, text string) error {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	defer s.conn.onHangUp(cancel)()
	req, err := http.NewRequestWithContext(ctx, mailbox.Method, url, strings.NewReader(text))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "text/plain")
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return errors.New(answer.Status)
	}
	return nil
}
