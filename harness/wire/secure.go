package wire

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"net"
	"sync"
	"time"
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
	certificate, err := selfSigned()
	if err != nil {
		return r, false
	}
	secured := tls.Server(prefixConn{c.Client, r}, &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"postgresql"}})
	if err := secured.HandshakeContext(c.ctx); err != nil {
		return r, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Client = secured
	return bufio.NewReaderSize(secured, ChunkSize), true
}

// prefixConn is a connection whose first bytes were read already.
type prefixConn struct {
	net.Conn
	r *bufio.Reader
}

func (b prefixConn) Read(p []byte) (int, error) { return b.r.Read(p) }

// selfSigned is a certificate for this machine, which lives as long as this program. Nobody has signed it, so clients must not insist on an authority.
var selfSigned = sync.OnceValues(func() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("wire: make a key: %w", err)
	}
	now := time.Now()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: now.AddDate(-1, 0, 0), NotAfter: now.AddDate(1, 0, 0), KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("wire: make a certificate: %w", err)
	}
	return tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key}, nil
})
