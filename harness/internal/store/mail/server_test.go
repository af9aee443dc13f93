package mailstore

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/smtp"
	"net/textproto"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/provider/mailbox"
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
	s, err := listen(func(subject string) string { return proxy.URL + m.Path(subject) }, false)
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
		s, err := listen(func(string) string { return proxy.URL }, offer)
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
	s, err := listen(nil, false)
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
	s, err := listen(nil, true)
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
