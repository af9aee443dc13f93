package mailstore

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/smtp"
	"net/textproto"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

func TestAMailIsOneCallAndAFailedCallLosesTheAnswer(t *testing.T) {
	calls := make(chan string, 1)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		if calls <- r.Method + " " + r.URL.Path + " " + string(text); strings.Contains(string(text), "fail") {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer proxy.Close()
	m := mailbox.Mail{Once: []string{"New order", "Größe"}}
	s, err := listen(func(subject string) string { return proxy.URL + m.Path(subject) }, m, new(mailbox.Clients))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	send := func(subject string) error {
		return smtp.SendMail(s.Addr(), smtp.PlainAuth("", "any", "any", "127.0.0.1"), "shop@example.test",
			[]string{"a@example.test", "b@example.test"}, []byte("Subject: "+subject+"\r\n\r\nHello\r\n"))
	}
	if err := send("=?utf-8?q?Ihre_Gr=C3=B6=C3=9Fe?="); err != nil {
		t.Fatal(err)
	}
	if call := <-calls; !strings.HasPrefix(call, m.Counted()[1]+" To: a@example.test, b@example.test") {
		t.Errorf("the call is %q", call)
	}
	if err := send("fail"); err == nil || errors.As(err, new(*textproto.Error)) {
		t.Errorf("the client got an answer: %v", err)
	}
}

// loginByQuestions answers the two questions of AUTH LOGIN. With first, it sends the name with the command.
type loginByQuestions struct{ first []byte }

func (l loginByQuestions) Start(*smtp.ServerInfo) (string, []byte, error) {
	return "LOGIN", l.first, nil
}

func (loginByQuestions) Next(_ []byte, more bool) ([]byte, error) {
	if more {
		return []byte("any"), nil
	}
	return nil, nil
}

func TestAClientMayUseSTARTTLSAndLOGINAndItsHangUpEndsTheCall(t *testing.T) {
	arrived := make(chan context.Context)
	proxy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		arrived <- r.Context()
		<-r.Context().Done()
	}))
	defer proxy.Close()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for offer, name := range map[bool][]byte{false: nil, true: []byte("any")} {
		s, err := listen(func(string) string { return proxy.URL }, mailbox.Mail{StartTLS: offer}, new(mailbox.Clients))
		must(err)
		defer s.Close()
		c, err := smtp.Dial(s.Addr())
		must(err)
		if offered, _ := c.Extension("STARTTLS"); offered != offer {
			t.Errorf("STARTTLS is offered: %t, want %t", offered, offer)
		}
		must(c.StartTLS(&tls.Config{InsecureSkipVerify: true}))
		must(c.Auth(loginByQuestions{name}))
		must(c.Mail("shop@example.test"))
		must(c.Rcpt("a@example.test"))
		must(c.Text.PrintfLine("DATA"))
		_, _, err = c.Text.ReadResponse(354)
		must(err)
		must(c.Text.PrintfLine("Subject: Hello\r\n\r\nHello\r\n."))
		call := <-arrived
		must(c.Close())
		<-call.Done()
	}
}

func TestAClientMayInsistOnCRAMMD5(t *testing.T) {
	s, err := listen(nil, mailbox.Mail{}, new(mailbox.Clients))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c, err := smtp.Dial(s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Auth(smtp.CRAMMD5Auth("any", "any")); err != nil {
		t.Error(err)
	}
}

func TestAClientThatRefusesTheCertificateIsNamed(t *testing.T) {
	s, err := listen(nil, mailbox.Mail{StartTLS: true}, new(mailbox.Clients))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, trusts := range []bool{false, true} {
		client, err := smtp.Dial(s.Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		err = client.StartTLS(&tls.Config{ServerName: "mail.example", InsecureSkipVerify: trusts})
		if why, _ := (&path{front: s}).Unsupported(); (err == nil) != trusts || strings.Contains(why, "refused") == trusts {
			t.Errorf("a client with trust %t gets %v, and the test says %q", trusts, err, why)
		}
	}
}

func TestOnlyAClientThatHangsUpAtTheOfferNeedsAServerWithoutALogin(t *testing.T) {
	for name, c := range map[string]struct {
		login          *bool
		visits         [][]string // what each connection sends after EHLO
		offered, needs bool
	}{
		"it hangs up":                   {nil, [][]string{{}}, true, true},
		"it only checks the server":     {nil, [][]string{{"NOOP"}}, true, false},
		"it is killed after a mail":     {nil, [][]string{{"MAIL FROM:<a@example.test>"}, {}}, true, false},
		"the file asks for the offer":   {new(true), [][]string{{}}, true, false},
		"a log-in works without offers": {new(false), [][]string{{"AUTH PLAIN AGEAYg=="}}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			m, clients := mailbox.Mail{Login: c.login}, new(mailbox.Clients)
			s, err := listen(nil, m, clients)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			for _, commands := range c.visits {
				if offered := visit(t, s, commands); offered != c.offered {
					t.Errorf("a log-in is offered: %t", offered)
				}
			}
			if clients.NeedsNoLogin(m) != c.needs {
				t.Errorf("want %t", c.needs)
			}
		})
	}
}

// visit sends commands, hangs up, and waits until the server has noticed that.
func visit(t *testing.T, s *server, commands []string) (offersLogin bool) {
	conn, err := net.Dial("tcp", s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	c, err := smtp.NewClient(conn, "localhost")
	if err != nil {
		t.Fatal(err)
	}
	offersLogin, _ = c.Extension("AUTH")
	for _, command := range commands {
		_ = c.Text.PrintfLine("%s", command) // then the answer is missing too
		if _, _, err := c.Text.ReadResponse(2); err != nil {
			t.Fatal(command, err)
		}
	}
	_ = conn.(*net.TCPConn).CloseWrite()
	_, _ = io.Copy(io.Discard, conn)
	return offersLogin
}
