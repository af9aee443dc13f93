package store

import (
	"bufio"
	"crypto/tls"
	"net"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Certificate notes whether a process trusts the test's certificate at a store. Many clients refuse it without an alert
// and after the handshake, so only their next words show their trust. The zero value is ready.
type Certificate struct{ shown, trusted atomic.Bool }

// Config returns the settings of a TLS server. Call NoteTrust when a client speaks after the handshake.
func (c *Certificate) Config(hosts ...string) *tls.Config {
	config := selfsigned.Server(hosts...)
	issue := config.GetCertificate
	config.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		c.shown.Store(true)
		return issue(hello)
	}
	return config
}

// NoteTrust notes that a client has gone on.
func (c *Certificate) NoteTrust() { c.trusted.Store(true) }

// Decrypt ends TLS on a connection whose client speaks first.
func (c *Certificate) Decrypt(conn net.Conn, host string) net.Conn {
	return decrypted{tls.Server(conn, c.Config(host)), c}
}

// Watch calls end, which is a method of wire.Conn, for a client that begins with TLS and then speaks first.
func (c *Certificate) Watch(r *bufio.Reader, end func(*bufio.Reader) (*bufio.Reader, bool)) (_ *bufio.Reader, open bool) {
	if first, err := r.Peek(1); !wire.IsTLS(first) {
		return r, err == nil
	}
	c.shown.Store(true)
	if r, open = end(r); !open {
		return r, false
	}
	if _, err := r.Peek(1); err != nil {
		return r, false
	}
	c.NoteTrust()
	return r, true
}

type decrypted struct {
	*tls.Conn
	certificate *Certificate
}

func (d decrypted) Read(p []byte) (int, error) {
	n, err := d.Conn.Read(p)
	if n > 0 {
		d.certificate.NoteTrust()
	}
	return n, err
}

// Refusal is a sentence for Limited.Unsupported; "" unless each client has fallen silent at the certificate.
func (c *Certificate) Refusal(store string) string {
	if !c.shown.Load() || c.trusted.Load() {
		return ""
	}
	return "the service refused the test's certificate for " + store + "; write the file of authorities that its client " +
		"reads under ca_files, or turn off its check of certificates and their revocation for the test"
}
