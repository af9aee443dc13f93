package httpwire

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
	"github.com/idemstorm/idemstorm/harness/provider/collector"
)

// Front serves connections that a process has dialled to hosts of its own choice. It ends TLS with a certificate of
// the test's authority, acts as any HTTP proxy that the process takes it for, and hands each call to a Proxy.
type Front struct {
	Route  func(host string, h http.Header) *Proxy // host is as HostName writes it
	Ledger *Ledger

	// Pass may answer a call to a host that nobody has described. It may be nil.
	Pass func(w http.ResponseWriter, r *http.Request, server *url.URL) (answered bool)
}

// HostName is how target files and results name an address: without the ports of HTTP and HTTPS, and with one name for
// the machine itself.
func HostName(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		host = strings.Trim(addr, "[]")
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if net.ParseIP(host).IsLoopback() {
		host = "localhost"
	}
	if port == "" || port == "80" || port == "443" {
		return host
	}
	return net.JoinHostPort(host, port)
}

const tlsHandshake = 22 // the first byte of a client that speaks TLS

// Greeting is how many bytes Greets needs.
const Greeting = 12

var requestLine = regexp.MustCompile(`^([A-Z]{3,9} (/|\* H|(?i:ht))|CONNECT )`)

// Greets reports whether the first bytes of a client are those of HTTP or of TLS.
func Greets(first []byte) bool {
	return len(first) > 1 && first[0] == tlsHandshake && first[1] == 3 || requestLine.Match(first)
}

// Serve serves a connection to host:port until it or ctx ends, and closes it.
func (f Front) Serve(ctx context.Context, conn net.Conn, addr string) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	for in := buffered(conn); in != nil; { // each tunnel has one more turn
		if in = f.decrypt(ctx, in, addr); in != nil {
			in, addr = f.serveCalls(ctx, in, addr)
		}
	}
}

// decrypt returns what carries HTTP; nil if nothing does.
func (f Front) decrypt(ctx context.Context, in *bufferedConn, addr string) *bufferedConn {
	if first, err := in.r.Peek(1); err != nil {
		return nil
	} else if first[0] == tlsHandshake {
		host, _, _ := net.SplitHostPort(addr)
		config := selfsigned.Server(host)
		config.NextProtos = []string{"h2", "http/1.1"}
		secured := tls.Server(in, config)
		in = buffered(secured)
		if err = secured.HandshakeContext(ctx); err == nil {
			_, err = in.r.Peek(1)
		}
		if err != nil { // some clients hang up without an alert, and only after the handshake
			f.Ledger.noteUnread(HostName(addr), distrusted)
			return nil
		}
	}
	if first, _ := in.r.Peek(min(in.r.Buffered(), Greeting)); len(first) == Greeting && !requestLine.Match(first) {
		f.Ledger.noteUnread(HostName(addr), otherProtocol)
		return nil
	}
	return in
}

// serveCalls returns when the connection has ended, or has become a tunnel to another address.
func (f Front) serveCalls(ctx context.Context, in *bufferedConn, addr string) (_ *bufferedConn, to string) {
	type tunnel struct {
		conn *bufferedConn
		to   string
	}
	opened := make(chan tunnel, 1)
	l := &singleListener{conn: in, ended: make(chan struct{})}
	server := &http.Server{Protocols: new(http.Protocols), ErrorLog: log.New(io.Discard, "", 0)}
	server.BaseContext = func(net.Listener) context.Context { return context.WithoutCancel(ctx) } // for its values
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true) // TLS has ended before
	in.onClose = l.end
	defer context.AfterFunc(ctx, l.end)() // a fault may delay a call for longer
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			f.serveCall(w, r, in, addr)
			return
		}
		if _, rest, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = io.WriteString(in, "HTTP/1.1 200 OK\r\n\r\n") // if that fails, so does the next read
			opened <- tunnel{&bufferedConn{Conn: in, r: rest.Reader}, r.Host}
			l.end()
		} else {
			w.WriteHeader(http.StatusNotImplemented)
		}
	})
	_ = server.Serve(l) // it ends with the listener
	select {
	case t := <-opened:
		return t.conn, t.to
	default:
		return nil, ""
	}
}

func (f Front) serveCall(w http.ResponseWriter, r *http.Request, conn *bufferedConn, addr string) {
	host := HostName(addr)
	if dialled, _, _ := net.SplitHostPort(addr); r.URL.Host != "" || r.Host != "" && isForeignIP(dialled) {
		host = HostName(r.Host) // it takes us for a proxy, or has looked the name up in its own way
	}
	f.Ledger.noteRead(HostName(addr))
	p := f.Route(host, r.Header)
	server := &url.URL{Scheme: "http", Host: host}
	if _, secure := conn.Conn.(*tls.Conn); secure || r.URL.Scheme == "https" {
		server.Scheme = "https"
	}
	if p.options.Undeclared {
		if protocol := collector.Answer(w, r); protocol != "" {
			f.Ledger.noteCollector(host, protocol)
			return
		}
	}
	if p.options.Undeclared && f.Pass != nil && f.Pass(w, r, server) {
		return
	}
	up := p.whileUp()
	defer context.AfterFunc(up, func() { conn.Close() })()
	if up.Err() != nil {
		panic(http.ErrAbortHandler)
	}
	ctx := context.WithValue(context.WithValue(r.Context(), connKey{}, p.conns.Add(1)), hostKey{}, host)
	r = r.WithContext(ctx)
	r.URL.Scheme, r.URL.Host = "", ""
	p.serve(w, r)
}

func isForeignIP(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && !ip.IsLoopback()
}

// hostKey is that of the host of a call that has come through a Front.
type hostKey struct{}

// bufferedConn is a connection whose next bytes can be looked at.
type bufferedConn struct {
	net.Conn
	r       *bufio.Reader
	onClose func() // may be nil
}

func buffered(c net.Conn) *bufferedConn { return &bufferedConn{Conn: c, r: bufio.NewReader(c)} }

func (c *bufferedConn) Read(p []byte) (int, error) { return c.r.Read(p) }

func (c *bufferedConn) Close() error {
	if c.onClose != nil {
		defer c.onClose()
	}
	return c.Conn.Close()
}

// singleListener hands out one connection, and then waits for end.
type singleListener struct {
	conn  net.Conn
	taken bool
	once  sync.Once
	ended chan struct{}
}

func (l *singleListener) Accept() (net.Conn, error) {
	if !l.taken {
		l.taken = true
		return l.conn, nil
	}
	<-l.ended
	return nil, errors.New("the connection has ended")
}

func (l *singleListener) end()           { l.once.Do(func() { close(l.ended) }) }
func (l *singleListener) Close() error   { return nil }
func (l *singleListener) Addr() net.Addr { return l.conn.LocalAddr() }
