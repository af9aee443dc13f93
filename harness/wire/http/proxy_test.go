package httpwire_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

type script struct {
	action wire.Action

	mu    sync.Mutex // guards ended
	ended []string
}

func (s *script) Decide(context.Context, *httpwire.Call) wire.Action { return s.action }

func (s *script) Ended(c *httpwire.Call, o httpwire.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = append(s.ended, fmt.Sprintf("%s %s %s: %s %d", c.Method, c.Path, c.Body, o.End, o.Status))
}

// What each action does to the service, and to the caller.
func TestEveryActionDoesWhatItSays(t *testing.T) {
	for _, c := range []struct {
		action wire.Action
		calls  int64 // that the service has got
		answer string
		ended  string
	}{
		{wire.Action{}, 1, "201 charged 5", "answered 201"},
		{wire.Action{Verb: wire.CutBefore}, 0, "EOF", "unsent 0"},
		{wire.Action{Verb: wire.CutAfter}, 1, "EOF", "withheld 201"},
		{wire.Action{Verb: wire.CutInFlight}, 1, "EOF", "in-flight 0"},
		{wire.Action{Verb: wire.Fail, Code: "503"}, 0, `503 {"error":"injected by the proxy"}`, "injected 503"},
	} {
		t.Run(c.action.Verb.String(), func(t *testing.T) {
			var calls atomic.Int64
			called := make(chan struct{}, 1)
			service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				calls.Add(1)
				w.Header().Set("Location", "/charges/1")
				w.WriteHeader(http.StatusCreated)
				fmt.Fprintf(w, "charged %s", body)
				called <- struct{}{}
			}))
			defer service.Close()
			proxy, err := httpwire.Listen(httpwire.Options{Upstream: service.URL + "/v1"})
			if err != nil {
				t.Fatal(err)
			}
			defer proxy.Close()
			s := &script{action: c.action}
			proxy.SetController(s)
			got := ""
			resp, err := http.Post(proxy.URL()+"/charges?dry=no", "text/plain", strings.NewReader("5"))
			if errors.Is(err, io.EOF) {
				got = "EOF"
			} else if err != nil {
				t.Fatal(err)
			} else {
				body, _ := io.ReadAll(resp.Body)
				resp.Body.Close()
				got = fmt.Sprintf("%d %s", resp.StatusCode, body)
			}
			if c.calls > 0 {
				<-called
			}
			if got != c.answer || calls.Load() != c.calls {
				t.Errorf("answered %q after %d calls, want %q after %d", got, calls.Load(), c.answer, c.calls)
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			if want := "POST /charges?dry=no 5: " + c.ended; len(s.ended) != 1 || s.ended[0] != want {
				t.Errorf("%q, want %q", s.ended, want)
			}
		})
	}
}

func TestAServiceThatIsDownBreaksTheConnection(t *testing.T) {
	service := httptest.NewServer(http.NotFoundHandler())
	service.Close()
	proxy, err := httpwire.Listen(httpwire.Options{Upstream: service.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	if resp, err := http.Get(proxy.URL()); err == nil {
		resp.Body.Close()
		t.Errorf("answered %d", resp.StatusCode)
	}
	if _, err := httpwire.Listen(httpwire.Options{Upstream: "payments"}); err == nil {
		t.Error("no URL is accepted")
	}
}

// The caller sees a broken connection, and the controller the end of the call.
func TestAServiceMayBreakOffInTheMiddleOfItsAnswer(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		_, _ = io.WriteString(w, "half")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	}))
	defer service.Close()
	for _, verb := range []wire.ActionKind{wire.Forward, wire.CutInFlight} {
		proxy, err := httpwire.Listen(httpwire.Options{Upstream: service.URL})
		if err != nil {
			t.Fatal(err)
		}
		s := &script{action: wire.Action{Verb: verb}}
		proxy.SetController(s)
		if resp, err := http.Post(proxy.URL(), "text/plain", nil); err == nil {
			resp.Body.Close()
			t.Errorf("%v: answered %d", verb, resp.StatusCode)
		}
		if err := proxy.Close(); err != nil || len(s.ended) != 1 {
			t.Errorf("%v: ended %q, %v", verb, s.ended, err)
		}
	}
}
