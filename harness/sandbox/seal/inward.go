package seal

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

// published are the spaces by the address that leads to them. Such an address is unique on this machine, so a sender
// needs nothing but the URL of a server.
var published sync.Map

// DialContext is that of net.Dialer. For a published address it makes the socket inside the space, so that no relay lies
// between a sender and the service, and a server that is down refuses the connection.
func DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	if found, is := published.Load(addr); is {
		s := found.(*Space)
		return s.DialPort(ctx, s.Port())
	}
	return (&net.Dialer{KeepAlive: -1}).DialContext(ctx, network, addr)
}

// Host is the Host header that the server at host:port expects. One with a fixed port knows only that port.
func Host(addr string) string {
	if found, is := published.Load(addr); is {
		if port := ":" + strconv.Itoa(found.(*Space).Port()); !strings.HasSuffix(addr, port) {
			return Localhost + port
		}
	}
	return addr
}

// Transport changes a transport so that it uses DialContext and Host. A request with a Host of its own keeps it.
func Transport(t *http.Transport) http.RoundTripper {
	t.DialContext = DialContext
	return transport{t}
}

// Client is http.DefaultClient with Transport.
var Client = &http.Client{Transport: Transport(http.DefaultTransport.(*http.Transport).Clone())}

type transport struct{ *http.Transport }

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if host := Host(r.URL.Host); host != r.URL.Host && (r.Host == "" || r.Host == r.URL.Host) {
		r = r.WithContext(r.Context()) // a copy
		r.Host = host
	}
	return t.Transport.RoundTrip(r)
}
