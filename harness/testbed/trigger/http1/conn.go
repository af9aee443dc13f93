// Package http1 is the sender of all attempts. The load generator uses its connections directly, and single requests
// use them through Transport.
//
// It replaces the transport of net/http, which repeats a request with an Idempotency-Key by itself if a kept connection
// turns out to be closed. A test must see that error.
package http1

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// Server is where requests go.
type Server struct {
	Address string      // host:port to dial
	Host    string      // the Host header that it expects
	TLS     *tls.Config // nil for plain HTTP
}

// ServerOf returns the server of a URL.
func ServerOf(u *url.URL) (Server, error) {
	if u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return Server{}, fmt.Errorf("target %q: it is not like http://127.0.0.1:8080", u.Redacted())
	}
	s, port := Server{Address: u.Host, Host: seal.Host(u.Host)}, "80"
	if u.Scheme == "https" {
		port = "443"
		s.TLS = &tls.Config{ServerName: u.Hostname(), MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"}}
	}
	if u.Port() == "" {
		s.Address = net.JoinHostPort(u.Hostname(), port)
	}
	return s, nil
}

// Conn is a connection for one request at a time. Send sends a whole request, and Write one in pieces.
type Conn struct {
	net.Conn
	Plain bool // not TLS: a write that took no byte has sent nothing

	socket   exchanger
	reader   *Reader
	answered time.Time
}

// exchanger sends whole requests, and reads answers.
type exchanger interface {
	io.Reader
	send(request []byte) (int, error)
}

// ordinary is the exchanger for any connection.
type ordinary struct{ net.Conn }

func (c ordinary) send(request []byte) (int, error) { return c.Write(request) }

// Dial opens a connection.
func (s Server) Dial(ctx context.Context) (*Conn, error) {
	raw, err := seal.DialContext(ctx, "tcp", s.Address)
	if err != nil {
		return nil, err
	}
	c := &Conn{Conn: raw, Plain: s.TLS == nil}
	if s.TLS != nil {
		t := tls.Client(raw, s.TLS)
		if err := t.HandshakeContext(ctx); err != nil {
			return nil, errors.Join(err, raw.Close())
		}
		c.Conn = t
	}
	c.socket = socketOf(c.Conn)
	c.reader = NewReader(c.socket)
	c.reader.limit.acknowledge = acknowledger(raw)
	return c, nil
}

// Send is Write for a whole request whose answer is received next. It may wait until that answer begins.
func (c *Conn) Send(request []byte) (int, error) {
	if c.answered.IsZero() { // a server that is full may have answered as it accepted, and then nothing would end that wait
		return c.Write(request)
	}
	return c.socket.send(request)
}

// Receive reads the answer to a request; see Reader.Next.
func (c *Conn) Receive(method string) (Answer, error) {
	a, err := c.reader.Next(method)
	c.answered = time.Now()
	return a, err
}

// Idle is the time since the last answer.
func (c *Conn) Idle() time.Duration { return time.Since(c.answered) }

// Stale tells whether the server has closed the connection since the last answer. It costs a system call.
func (c *Conn) Stale() bool { return hasInput(c.Conn) }

// Interrupt makes every read and write return at once.
func (c *Conn) Interrupt() { _ = c.SetDeadline(time.Unix(1, 0)) } // a closed connection needs none
