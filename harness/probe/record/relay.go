package record

import (
	"bytes"
	"context"
	"io"
	"log"
	"math"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

// relay passes the requests of its connections on. It is their listener, too.
type relay struct {
	begin beginFunc
	adapt func(answer http.Header) // may be nil
	// finishesWrites awaits the answer to a write whose client has left, as a browser does at a double click.
	finishesWrites bool
	writing        *semaphore.Weighted // each of those holds one

	server  *http.Server
	serving sync.WaitGroup
	conns   chan heard
	running context.Context
	end     context.CancelFunc
}

// heard is a connection with the way to its server.
type heard struct {
	net.Conn
	dial func(context.Context) (net.Conn, error)
}

func newRelay(begin beginFunc) *relay {
	r := &relay{begin: begin, conns: make(chan heard), writing: semaphore.NewWeighted(math.MaxInt64)}
	r.running, r.end = context.WithCancel(context.Background())
	r.server = &http.Server{Handler: r, ErrorLog: silent, ConnContext: func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, heardKey{}, c)
	}}
	r.server.BaseContext = func(net.Listener) context.Context { return r.running } // its end also closes WebSockets
	r.serving.Go(func() { _ = r.server.Serve(r) })                                 // it ends with stop
	return r
}

type heardKey struct{}

var silent = log.New(io.Discard, "", 0)

func (r *relay) hear(client net.Conn, server func(context.Context) (net.Conn, error)) {
	select {
	case r.conns <- heard{client, server}:
	case <-r.running.Done():
		_ = client.Close()
	}
}

// awaitWrites lets the open writes end, and no further one begin.
func (r *relay) awaitWrites(ctx context.Context, within time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	_ = r.writing.Acquire(ctx, math.MaxInt64) // the route of a write without an answer is named as not tested
}

func (r *relay) stop() {
	r.end()
	_ = r.server.Close() // its listener cannot fail
	r.serving.Wait()
}

// Accept implements net.Listener.
func (r *relay) Accept() (net.Conn, error) {
	select {
	case c := <-r.conns:
		return c, nil
	case <-r.running.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (*relay) Close() error { return nil }

// Addr implements net.Listener.
func (*relay) Addr() net.Addr { return &net.TCPAddr{} }

func (r *relay) ServeHTTP(w http.ResponseWriter, in *http.Request) {
	req := Request{Method: in.Method, Path: in.RequestURI, Header: in.Header.Clone(), Body: readAhead(&in.Body)}
	if in.Host != "" {
		req.Header.Set("Host", in.Host)
	}
	dial := in.Context().Value(heardKey{}).(heard).dial
	if r.finishesWrites && req.writes() {
		if err := r.writing.Acquire(r.running, 1); err != nil {
			panic(http.ErrAbortHandler)
		}
		defer r.writing.Release(1)
		in = in.WithContext(r.running)
	}
	var got answer
	end := r.begin(in.Context(), req)
	ended := sync.OnceFunc(func() { end(got) })
	defer ended()
	var streaming sync.WaitGroup
	defer streaming.Wait() // the client sees the end of a stream only afterwards
	(&httputil.ReverseProxy{
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme, p.Out.URL.Host, p.Out.URL.RawQuery = "http", "service", in.URL.RawQuery
			preferReadable(p.Out.Header)
			for name, values := range in.Header { // the proxy has removed these
				if strings.Contains(name, "Forwarded") {
					p.Out.Header[name] = values
				}
			}
		},
		Transport: transportTo(dial),
		ModifyResponse: func(out *http.Response) error {
			if r.adapt != nil {
				r.adapt(out.Header)
			}
			coming := readAnswer(out)
			streaming.Go(func() {
				got = coming.whole(req)
				ended()
			})
			if !coming.streams() {
				streaming.Wait()
			}
			return nil
		},
		ErrorHandler:  func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }, // as if there were no relay
		ErrorLog:      silent,
		FlushInterval: -1,
	}).ServeHTTP(w, in)
}

// readAhead returns the beginning of a body, which can still be read whole.
func readAhead(body *io.ReadCloser) []byte {
	head, _ := io.ReadAll(io.LimitReader(*body, largestRequest+1)) // the next read has the same error
	*body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(head), *body), *body}
	return head
}

func transportTo(server testbed.Dial) *http.Transport {
	return &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return server(ctx) },
		DisableKeepAlives: true, DisableCompression: true,
	}
}

// beginFunc is called before a request is passed on, and end before its client gets the answer.
type beginFunc = func(context.Context, Request) (end func(answer))
