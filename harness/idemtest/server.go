package idemtest

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Server is the service under test: Handler or URL.
type Server struct {
	handlers []http.Handler
	urls     []string
}

// Handler serves a handler on a port of the loopback interface while Run runs. In the scenario storm, requests and answers are delayed by up to 25
// ms, so that clients with short timeouts lose some answers. replicas are further instances with pools and memory of their own. Requests are spread
// over all instances, which finds locks that protect only one process.
func Handler(h http.Handler, replicas ...http.Handler) Server {
	return Server{handlers: append([]http.Handler{h}, replicas...)}
}

// URL names a running service by its base URL, such as http://127.0.0.1:8080, and further processes of it. The service must run on this machine.
func URL(base string, replicas ...string) Server {
	return Server{urls: append([]string{base}, replicas...)}
}

// testServer is the service while it is tested.
type testServer struct {
	urls    []string
	servers []*http.Server
	ended   sync.WaitGroup
	log     serverLog
	delayed atomic.Bool // requests and answers are delayed

	mu   sync.Mutex
	busy map[net.Conn]bool // connections that a request is read from or handled for
}

func (s Server) start(t testing.TB) (*testServer, error) {
	out := &testServer{urls: s.urls, busy: map[net.Conn]bool{}, log: serverLog{t: t, left: shownLines}}
	for n, h := range s.handlers {
		if h == nil {
			out.close()
			return nil, fmt.Errorf("Handler: handler %d is nil", n+1)
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(loopback.Host, "0"))
		if err != nil {
			out.close()
			return nil, fmt.Errorf("listen on the loopback interface: %w", err)
		}
		server := &http.Server{Handler: out.withDelay(h), ConnState: out.countInFlight, ErrorLog: log.New(&out.log, "", 0)}
		out.servers = append(out.servers, server)
		out.urls = append(out.urls, "http://"+listener.Addr().String())
		out.ended.Go(func() { _ = server.Serve(listener) }) // it returns after close
	}
	if len(out.urls) == 0 {
		return nil, errors.New("Server: it is empty; write Handler(h) or URL(base)")
	}
	return out, nil
}

// maxDelay is the longest delay of a request or an answer. It is longer than the shortest timeouts of the storm's clients.
const maxDelay = 25 * time.Millisecond

// withDelay delays the requests and answers of a handler as a network does. Without that, a handler in the same process answers before any client
// disconnects. An answer that fits into net/http's buffer is sent when this handler returns.
func (s *testServer) withDelay(h http.Handler) http.Handler {
	delay := func(ctx context.Context) {
		if !s.delayed.Load() {
			return
		}
		timer := time.NewTimer(rand.N(maxDelay))
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		delay(r.Context())
		h.ServeHTTP(w, r)
		delay(r.Context())
	})
}

func (s *testServer) countInFlight(conn net.Conn, state http.ConnState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state == http.StateNew || state == http.StateActive {
		s.busy[conn] = true
	} else {
		delete(s.busy, conn)
	}
}

func (s *testServer) requests() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.busy)
}

const (
	idleWithin  = 15 * time.Second // how long a handler may continue when its client is gone
	idleEvery   = time.Millisecond
	closeWithin = 5 * time.Second
)

// awaitIdle waits until no request is being handled, not even for clients that have disconnected. After that, no handler can write any more.
func (s *testServer) awaitIdle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, idleWithin)
	defer cancel()
	tick := time.NewTicker(idleEvery)
	defer tick.Stop()
	for s.requests() > 0 {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%d requests are still being handled %v after the last client left; let the handler end with its request's context", s.requests(), idleWithin)
		}
	}
	return nil
}

// close stops the servers, even if handlers do not return.
func (s *testServer) close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeWithin)
	defer cancel()
	for _, server := range s.servers {
		if server.Shutdown(ctx) != nil {
			_ = server.Close()
		}
	}
	s.ended.Wait()
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	s.log.left = 0
}

// serverLog writes the messages of net/http, such as the panic of a handler, to the test's log. It writes only the first few, and none after the test
// has ended.
type serverLog struct {
	mu   sync.Mutex
	t    testing.TB
	left int
}

const shownLines = 3

// Write implements io.Writer.
func (l *serverLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.left > 0 {
		l.left--
		l.t.Logf("idemtest: the server says: %s", line)
	}
	return len(line), nil
}
