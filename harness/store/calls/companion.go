package callstore

import (
	"context"
	"net"
	"net/http"
	"net/http/httputil"

	"github.com/idemstorm/idemstorm/harness/store"
)

// toCompanion passes a call on as it is, to the process of store.WithCallee.
var toCompanion = &httputil.ReverseProxy{
	Transport: calleeTransport{},
	Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = "http", "companion", r.In.URL.RawQuery
		for _, name := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto"} {
			if values, sent := r.In.Header[name]; sent {
				r.Out.Header[name] = values
			}
		}
	},
	ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
}

// calleeTransport opens a connection for each call, in the version of HTTP in which the call has come.
type calleeTransport struct{}

func (calleeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	dial := store.Callee(r.Context())
	if dial == nil {
		return nil, net.ErrClosed
	}
	t := &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		DisableKeepAlives: true, DisableCompression: true, Protocols: new(http.Protocols),
	}
	t.Protocols.SetHTTP1(r.ProtoMajor == 1)
	t.Protocols.SetUnencryptedHTTP2(r.ProtoMajor == 2)
	return t.RoundTrip(r)
}
