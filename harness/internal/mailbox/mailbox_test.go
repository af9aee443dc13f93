package mailbox

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/smtp"
	"net/textproto"
	"strings"
	"testing"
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
	m := Mail{Once: []string{"New order", "Größe"}}
	s, err := Listen(func(subject string) string { return proxy.URL + m.Path(subject) })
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
