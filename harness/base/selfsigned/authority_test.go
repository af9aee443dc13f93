package selfsigned_test

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
)

func TestAClientThatTrustsTheAuthorityAcceptsAnyHost(t *testing.T) {
	authority, err := selfsigned.Authority()
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(authority)
	for _, host := range []string{"api.bank.example", "my_db", "10.1.2.3"} {
		near, far := net.Pipe()
		go tls.Server(far, selfsigned.Server("10.1.2.3")).Handshake()
		client := tls.Client(near, &tls.Config{RootCAs: roots, ServerName: host})
		if err := client.Handshake(); err != nil {
			t.Fatalf("%s: %v", host, err)
		}
		near.Close()
		// Strict verifiers, such as that of Python 3.13, want the ids of the keys.
		if chain := client.ConnectionState().VerifiedChains[0]; len(chain[0].AuthorityKeyId) == 0 || len(chain[1].SubjectKeyId) == 0 {
			t.Errorf("%s: the certificates do not name the key of the authority", host)
		}
	}
}
