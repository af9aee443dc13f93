package wire

import (
	"bufio"
	"crypto/tls"
	"net"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
)

// handshake is the first byte of a client that speaks TLS.
const handshake = 22

// PlainReader returns r if the client speaks the protocol of the server. If it speaks TLS, it returns a reader of what the client says in it: many services encrypt
// the way to their stores unless they run on a developer's machine, and the throwaway servers know no TLS. It returns false if the connection ends.
func (c *Conn) PlainReader(r *bufio.Reader) (*bufio.Reader, bool) {
	first, err := r.Peek(1)
	if err != nil || first[0] != handshake {
		return r, err == nil
	}
	issue := selfsigned.Server(c.Guest.Host()).GetCertificate
	secured := tls.Server(prefixConn{c.Client, r}, &tls.Config{
		NextProtos: []string{"postgresql"},
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			issued, err := issue(hello)
			if err == nil {
				c.certificate = issued.Certificate[0]
			}
			return issued, err
		},
	})
	if err := secured.HandshakeContext(c.ctx); err != nil {
		return r, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Client = secured
	return bufio.NewReaderSize(secured, ChunkSize), true
}

// Certificate is what the client was shown in PlainReader, in DER; nil without TLS.
func (c *Conn) Certificate() []byte { return c.certificate }

// EndTLS is PlainReader after Connect, for a client that has asked for TLS. Up and Down must be idle.
func (c *Conn) EndTLS(client *bufio.Reader) (*bufio.Reader, bool) {
	decrypted, ok := c.PlainReader(client)
	if !ok || decrypted == client {
		return client, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.openWriters()
	return decrypted, true
}

// StartTLS encrypts both sides after Connect, for a protocol in which the server must know that its client uses TLS.
// It returns a reader of what the client says, or false if the connection ends. Up and Down must be idle.
func (c *Conn) StartTLS(client *bufio.Reader) (*bufio.Reader, bool) {
	decrypted, ok := c.PlainReader(client)
	if !ok || decrypted == client {
		return client, false
	}
	secured := tls.Client(c.Server, &tls.Config{InsecureSkipVerify: true}) // a throwaway server signs its own certificate
	if err := secured.HandshakeContext(c.ctx); err != nil {
		return client, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Server = secured
	c.openWriters()
	return decrypted, true
}

// prefixConn is a connection whose first bytes were read already.
type prefixConn struct {
	net.Conn
	r *bufio.Reader
}

func (b prefixConn) Read(p []byte) (int, error) { return b.r.Read(p) }

func (b prefixConn) NetConn() net.Conn { return b.Conn }

// IsTLS says whether the first bytes of a client begin a TLS handshake.
func IsTLS(first []byte) bool { return len(first) > 0 && first[0] == handshake }
