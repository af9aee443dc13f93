package httpwire

import (
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

func TestCallsPassInHTTP2WithTheirTrailers(t *testing.T) {
	service := loopback.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Proto)
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", r.URL.RawQuery)
	})}
	if err := service.Up(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer service.Down()
	var ledger Ledger
	proxy, err := Listen(Options{Upstream: service.URL(), Ledger: &ledger, Once: func(*http.Request) string { return "POST /" }})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	for _, status := range []string{"0", "6"} {
		resp, err := (&http.Client{Transport: unencryptedHTTP2}).Post(proxy.URL()+"/?"+status, "application/grpc", nil)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if string(body) != "HTTP/2.0" || resp.Trailer.Get("Grpc-Status") != status {
			t.Errorf("the service saw %s, and the caller the trailers %v", body, resp.Trailer)
		}
	}
	if calls := ledger.Since(time.Time{}); len(calls) != 1 {
		t.Errorf("one call succeeded, and these count: %q", calls)
	}
}
