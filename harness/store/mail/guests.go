package mailstore

import (
	"crypto/tls"
	"net"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Take serves a connection that a service has dialled to a mail server of its own. TLS is as it is usual there: from
// the first byte on port 465, and offered by other machines and on port 587.
func (s *server) Take(conn net.Conn, host string, port int) {
	const submission, submissions, otherSubmissions = 587, 465, 2465
	if port == submissions || port == otherSubmissions {
		conn = tls.Server(&client{Conn: conn}, s.certificate.Config(host))
	} else {
		conn = &client{Conn: conn, offerTLS: port == submission || !loopback.Is(host)}
	}
	select {
	case s.guests.conns <- conn:
	case <-s.guests.closed:
		_ = conn.Close()
	}
}

// guests is the listener for Take.
type guests struct {
	conns  chan net.Conn
	closed <-chan struct{}
	addr   net.Addr
}

func (g guests) Accept() (net.Conn, error) {
	select {
	case conn := <-g.conns:
		return conn, nil
	case <-g.closed:
		return nil, net.ErrClosed
	}
}

func (g guests) Addr() net.Addr { return g.addr }
func (guests) Close() error     { return nil }
