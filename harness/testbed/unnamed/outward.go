package unnamed

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"syscall"
	"time"

	"golang.org/x/net/http/httpproxy"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

const dialWithin = 30 * time.Second

var (
	anywhere = &net.Dialer{Timeout: dialWithin}

	// otherMachines refuses a name that leads back to this machine, or to the link-local address at which a cloud hands
	// out the machine's credentials.
	otherMachines = &net.Dialer{Timeout: dialWithin, Control: func(_, addr string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(addr)
		if err != nil || netwatch.IsLocal(netwatch.Canonical(to)) || to.Addr().IsLinkLocalUnicast() {
			return errors.New("it is not another machine")
		}
		return nil
	}}
)

// dialOut reaches the address of a dial from outside the seal. pass then copies until either side or the context ends.
// HTTP and HTTPS go through the proxy of this machine's environment, which the service does not get.
func dialOut(ctx context.Context, d *seal.Dial) (pass func(), err error) {
	var server net.Conn
	switch proxy := proxyFor(d.Addr()); {
	case d.Path != "":
		server, err = anywhere.DialContext(ctx, "unix", d.Path)
	case proxy == nil:
		server, err = anywhere.DialContext(ctx, "tcp", d.Addr())
	case d.Port == httpPort:
		return func() { askProxy(ctx, d, proxy) }, nil
	default:
		server, err = tunnel(ctx, proxy, d.Addr())
	}
	return func() { d.Relay(ctx, server) }, err
}

const httpPort, httpsPort = 80, 443

var usualPorts = map[string]int{"http": httpPort, "https": httpsPort}

// proxyFor is nil for an address that is dialled directly.
func proxyFor(addr string) *url.URL {
	if to, err := netip.ParseAddrPort(addr); err == nil && to.Addr().IsLinkLocalUnicast() {
		return nil
	}
	for scheme, port := range usualPorts {
		if strings.HasSuffix(addr, fmt.Sprint(":", port)) {
			proxy, _ := httpproxy.FromEnvironment().ProxyFunc()(&url.URL{Scheme: scheme, Host: addr}) // a bad value names none
			return proxy
		}
	}
	return nil
}

// transportTo makes single calls to another machine.
func transportTo(addr string) *http.Transport {
	t := &http.Transport{DialContext: otherMachines.DialContext, DisableKeepAlives: true, DisableCompression: true}
	if proxy := proxyFor(addr); proxy != nil {
		t.Proxy, t.DialContext = http.ProxyURL(proxy), anywhere.DialContext
	}
	return t
}

// tunnel asks a proxy for a connection (RFC 9110, section 9.3.6).
func tunnel(ctx context.Context, proxy *url.URL, addr string) (net.Conn, error) {
	port := proxy.Port()
	if port == "" {
		port = proxy.Scheme
	}
	conn, err := anywhere.DialContext(ctx, "tcp", net.JoinHostPort(proxy.Hostname(), port))
	if err != nil {
		return nil, err
	}
	raw := conn
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	if proxy.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{ServerName: proxy.Hostname()})
	}
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: addr}, Host: addr, Header: http.Header{}}
	if password, _ := proxy.User.Password(); proxy.User != nil {
		credentials := base64.StdEncoding.EncodeToString([]byte(proxy.User.Username() + ":" + password))
		request.Header.Set("Proxy-Authorization", "Basic "+credentials)
	}
	var answer *http.Response
	if err = request.Write(conn); err == nil {
		answer, err = http.ReadResponse(bufio.NewReader(conn), request) // a TLS server sends nothing until the client does
	}
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("the proxy answered %s", answer.Status)
	}
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// askProxy passes plain requests on one by one: proxies open no tunnel to port 80.
func askProxy(ctx context.Context, d *seal.Dial, proxy *url.URL) {
	client, err := d.Accept()
	if err != nil {
		return
	}
	defer client.Close()
	defer context.AfterFunc(ctx, func() { _ = client.Close() })()
	transport := &http.Transport{Proxy: http.ProxyURL(proxy), DisableCompression: true}
	defer transport.CloseIdleConnections()
	for requests := bufio.NewReader(client); ; {
		request, err := http.ReadRequest(requests)
		if err != nil {
			return
		}
		request.URL.Scheme, request.URL.Host, request.Host, request.RequestURI = "http", d.Host, d.Host, ""
		answer, err := transport.RoundTrip(request.WithContext(ctx))
		if err != nil || answer.Write(client) != nil || answer.Close {
			return
		}
	}
}
