package record

import (
	"bytes"
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
)

// largestBody bounds a request that is kept, and what is read of its answer.
const largestBody = 1 << 20

// relay passes the requests of its connections on. It is their listener, too.
type relay struct {
	// begin is called before a request is passed on, and end before its client gets the answer.
	begin func(context.Context, Request) (end func(answer))

	server  *http.Server
	serving sync.WaitGroup
	conns   chan heard
	closed  chan struct{}
}

// heard is a connection with the way to its server.
type heard struct {
	net.Conn
	dial func(context.Context) (net.Conn, error)
}

func newRelay(begin func(context.Context, Request) func(answer)) *relay {
	r := &relay{begin: begin, conns: make(chan heard), closed: make(chan struct{})}
	r.server = &http.Server{Handler: r, ErrorLog: silent, ConnContext: func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, heardKey{}, c)
	}}
	r.serving.Go(func() { _ = r.server.Serve(r) }) // it ends with stop
	return r
}

type heardKey struct{}

var silent = log.New(io.Discard, "", 0)

func (r *relay) hear(client net.Conn, server func(context.Context) (net.Conn, error)) {
	select {
	case r.conns <- heard{client, server}:
	case <-r.closed:
		_ = client.Close()
	}
}

func (r *relay) stop() {
	close(r.closed)
	_ = r.server.Close() // its listener cannot fail
	r.serving.Wait()
}

// Accept implements net.Listener.
func (r *relay) Accept() (net.Conn, error) {
	select {
	case c := <-r.conns:
		return c, nil
	case <-r.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (*relay) Close() error { return nil }

// Addr implements net.Listener.
func (*relay) Addr() net.Addr { return &net.TCPAddr{} }

func (r *relay) ServeHTTP(w http.ResponseWriter, in *http.Request) {
	req := Request{in.Method, in.RequestURI, in.Header.Clone(), readAhead(&in.Body)}
	if in.Host != "" {
		req.Header.Set("Host", in.Host)
	}
	var got answer
	end := r.begin(in.Context(), req)
	ended := sync.OnceFunc(func() { end(got) })
	defer ended()
	dial := in.Context().Value(heardKey{}).(heard).dial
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
		Transport: &http.Transport{
			DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
			DisableKeepAlives: true, DisableCompression: true,
		},
		ModifyResponse: func(out *http.Response) error {
			got.status, got.header = out.StatusCode, out.Header.Clone()
			if got.status != http.StatusSwitchingProtocols && !strings.HasPrefix(out.Header.Get("Content-Type"), "text/event-stream") {
				got.body = unpack(out.Header, readAhead(&out.Body))
			}
			ended()
			return nil
		},
		ErrorHandler:  func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }, // as if there were no relay
		ErrorLog:      silent,
		FlushInterval: -1,
	}).ServeHTTP(w, in)
}

// readAhead returns the beginning of a body, which can still be read whole.
func readAhead(body *io.ReadCloser) []byte {
	head, _ := io.ReadAll(io.LimitReader(*body, largestBody+1)) // the next read has the same error
	*body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(head), *body), *body}
	return head
}
