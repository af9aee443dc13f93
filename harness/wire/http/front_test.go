package httpwire

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
)

// sealedClient reaches nothing but a front with a proxy for undeclared hosts. done waits for its connections.
func sealedClient(t *testing.T, ledger *Ledger) (transport *http.Transport, proxy *Proxy, done func()) {
	t.Helper()
	proxy, err := Listen(Options{Handler: http.HandlerFunc(Neutral), Ledger: ledger, Undeclared: true})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	t.Cleanup(func() { serving.Wait(); listener.Close(); proxy.Close() })
	authority, _ := selfsigned.Authority()
	transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool()}}
	transport.TLSClientConfig.RootCAs.AddCert(authority)
	transport.DialContext = func(_ context.Context, _, addr string) (net.Conn, error) {
		serving.Go(func() {
			if conn, err := listener.Accept(); err == nil {
				Front{Route: func(string, http.Header) *Proxy { return proxy }, Ledger: ledger}.Serve(t.Context(), conn, addr)
			}
		})
		return net.Dial("tcp", listener.Addr().String())
	}
	return transport, proxy, serving.Wait
}

func postThrough(transport *http.Transport, to string) (*http.Response, error) {
	return (&http.Client{Transport: transport}).Post(to, "text/plain", strings.NewReader("5"))
}

func TestACallIsNamedByItsHostHoweverItComes(t *testing.T) {
	for _, c := range []struct {
		url, via, host string
		version        int
	}{
		{"http://bank.example/pay", "", "bank.example", 1},
		{"https://Bank.example:8443/pay", "", "bank.example:8443", 1},
		{"https://bank.example/pay", "", "bank.example", 2},
		{"https://127.0.0.1:4010/pay", "", "localhost:4010", 1},
		{"http://bank.example/pay", "http://proxy.example:3128", "bank.example", 1},
		{"https://bank.example/pay", "http://proxy.example:3128", "bank.example", 2},
		{"https://bank.example/pay", "https://proxy.example", "bank.example", 1},
	} {
		var ledger Ledger
		transport, _, _ := sealedClient(t, &ledger)
		if transport.ForceAttemptHTTP2 = c.version == 2; c.via != "" {
			transport.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(c.via) }
		}
		writes := ledger.Follow()
		resp, err := postThrough(transport, c.url)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		got := writes()
		if string(body) != "{}" || resp.ProtoMajor != c.version || len(got) != 1 || got[0].Kind != "POST /pay at "+c.host || !got[0].Undeclared {
			t.Errorf("%+v: %s %s, %+v", c, resp.Proto, body, got)
		}
		if hint := ledger.NeutralHint(); !strings.Contains(hint, `"`+c.host+`": {answers: [{request: "POST /pay"`) {
			t.Errorf("%+v: %s", c, hint)
		}
	}
}

func TestAServiceThatIsDownCannotBeReachedByName(t *testing.T) {
	transport, proxy, _ := sealedClient(t, new(Ledger))
	if err := proxy.Down(); err != nil {
		t.Fatal(err)
	}
	if _, err := postThrough(transport, "https://bank.example/"); err == nil || proxy.Calls() > 0 {
		t.Error("it was reached")
	}
	if err := proxy.Up(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := postThrough(transport, "https://bank.example/"); err != nil {
		t.Error(err)
	}
}

func TestAConnectionWhoseCallsCannotBeSeenIsNamed(t *testing.T) {
	var ledger Ledger
	transport, _, done := sealedClient(t, &ledger)
	conn, err := transport.DialContext(t.Context(), "tcp", "queue.example:443")
	if err != nil {
		t.Fatal(err)
	}
	secured := tls.Client(conn, &tls.Config{RootCAs: transport.TLSClientConfig.RootCAs, ServerName: "queue.example"})
	defer secured.Close()
	if _, err := io.WriteString(secured, "\x00\x00\x00\x10 a frame of its own"); err != nil {
		t.Fatal(err)
	}
	transport.TLSClientConfig.RootCAs = x509.NewCertPool()
	if _, err := postThrough(transport, "https://bank.example/"); err == nil {
		t.Fatal("the client has accepted the certificate")
	}
	done()
	lines := strings.Join(ledger.Unread(time.Time{}), "\n")
	if !strings.Contains(lines, "refused the test's certificate for bank.example") || !strings.Contains(lines, "no HTTP to queue.example") {
		t.Error(lines)
	}
}
