package selfsigned

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"
)

// mostRemembered bounds the certificates that are kept for the next connection.
const mostRemembered = 1024

// An authority signs certificates. Its key never leaves the memory of this program.
type authority struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
	serverKey   *ecdsa.PrivateKey // of all the certificates that it issues

	mu     sync.Mutex
	issued map[string]*tls.Certificate
}

var theAuthority = sync.OnceValues(func() (*authority, error) {
	a := &authority{issued: map[string]*tls.Certificate{}}
	for _, key := range []**ecdsa.PrivateKey{&a.key, &a.serverKey} {
		var err error
		if *key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return nil, fmt.Errorf("make a key: %w", err)
		}
	}
	template := newTemplate("Idemstorm test authority " + rand.Text()[:8])
	template.IsCA, template.MaxPathLenZero = true, true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	signed, err := x509.CreateCertificate(rand.Reader, template, template, &a.key.PublicKey, a.key)
	if err == nil {
		a.certificate, err = x509.ParseCertificate(signed)
	}
	if err != nil {
		return nil, fmt.Errorf("make the certificate of the test's authority: %w", err)
	}
	return a, nil
})

func newTemplate(name string) *x509.Certificate {
	now := time.Now()
	return &x509.Certificate{
		Subject:   pkix.Name{CommonName: name},
		NotBefore: now.AddDate(-1, 0, 0), NotAfter: now.AddDate(1, 0, 0),
		BasicConstraintsValid: true,
	}
}

// Authority returns the certificate that a client must trust to accept those of Issue.
// It is new for each run of this program.
func Authority() (*x509.Certificate, error) {
	a, err := theAuthority()
	if err != nil {
		return nil, err
	}
	return a.certificate, nil
}

// Issue returns a certificate for the given host names and IP addresses. Callers must not change it.
func Issue(host string, more ...string) (*tls.Certificate, error) {
	a, err := theAuthority()
	if err != nil {
		return nil, err
	}
	hosts := append([]string{host}, more...)
	all := strings.Join(hosts, " ")
	a.mu.Lock()
	defer a.mu.Unlock()
	if known := a.issued[all]; known != nil {
		return known, nil
	}

	const longestCommonName = 64
	template := newTemplate(host[:min(len(host), longestCommonName)])
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if host != "" {
			template.DNSNames = append(template.DNSNames, strings.TrimSuffix(host, "."))
		}
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, a.certificate, &a.serverKey.PublicKey, a.key)
	if err != nil {
		return nil, fmt.Errorf("make a certificate for %s: %w", host, err)
	}
	if len(a.issued) >= mostRemembered {
		clear(a.issued)
	}
	a.issued[all] = &tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: a.serverKey}
	return a.issued[all], nil
}

// Server returns the settings of a server that is whoever the client asks for. A client need not ask, so each
// certificate also holds the address that was dialled and the given hosts.
func Server(hosts ...string) *tls.Config {
	return &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if hello.ServerName != "" {
			return Issue(hello.ServerName)
		}
		names := append([]string{}, hosts...)
		if dialled, ok := hello.Conn.LocalAddr().(*net.TCPAddr); ok {
			names = append(names, dialled.IP.String())
		}
		names = append(names, "localhost")
		return Issue(names[0], names[1:]...)
	}}
}
