package mailstore

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"time"
)

// listener gives the server its connections as clients.
type listener struct {
	net.Listener
	offerTLS bool
}

func (l listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &client{Conn: conn, offerTLS: l.offerTLS}, nil
}

// client is a connection below TLS.
type client struct {
	net.Conn
	offerTLS bool
	ahead    bytes.Buffer // what onHangUp has read

	leftAtOffer func() // is called if the next read finds the connection closed; nil unless the offers are the last reply
}

func clientOf(conn net.Conn) *client {
	if secured, is := conn.(*tls.Conn); is {
		conn = secured.NetConn()
	}
	return conn.(*client)
}

func (c *client) Read(p []byte) (int, error) {
	if c.ahead.Len() > 0 {
		return c.ahead.Read(p)
	}
	n, err := c.Conn.Read(p)
	if c.leftAtOffer != nil && errors.Is(err, io.EOF) {
		c.leftAtOffer()
	}
	c.leftAtOffer = nil
	return n, err
}

// Write may leave out the offer of STARTTLS, which the library makes whenever it accepts the command. Many clients take
// every offer, and then refuse our certificate.
func (c *client) Write(p []byte) (int, error) {
	if !c.offerTLS && string(p) == "250-STARTTLS\r\n" {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// onHangUp calls gone if the client closes its connection before stop is called. The proxy then learns that a mail which
// it holds has lost its sender.
func (c *client) onHangUp(gone func()) (stop func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		if _, err := io.CopyN(&c.ahead, c.Conn, maxMail); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			gone()
		}
	}()
	return func() {
		_ = c.SetReadDeadline(time.Now()) // a closed connection ends the read too
		<-done
		_ = c.SetReadDeadline(time.Time{})
	}
}
