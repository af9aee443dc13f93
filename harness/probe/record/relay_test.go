package record

import (
	"compress/gzip"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestAPackedAnswerNamesItsValuesAndARequestKeepsItsHost(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		if got := in.Header.Get("Accept-Encoding"); got != "gzip" {
			t.Errorf("the server may choose from %q", got)
		}
		w.Header().Set("Content-Encoding", "gzip")
		packed := gzip.NewWriter(w)
		defer packed.Close()
		fmt.Fprint(packed, `{"slug": "jazz-night"}`)
	}))
	defer server.Close()
	r := newRecorder(&fakeStores{changes: []effect.Change{{Table: "events"}}}, Names{})
	relay := newRelay(r.begin)
	defer relay.stop()
	client := clientOf(relay, func() string { return server.Listener.Addr().String() })
	for _, path := range []string{"/events", "/events/jazz-night/cancel"} {
		req, _ := http.NewRequest("POST", "http://acme.shop.test"+path, nil)
		req.Header.Set("Accept-Encoding", "br, gzip, zstd")
		got, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		got.Body.Close()
	}
	if k := r.result().Kept[1]; k.Name != "POST /events/{id}/cancel" || k.Header.Get("Host") != "acme.shop.test" {
		t.Errorf("%s, %v", k.Name, k.Header)
	}
}

// clientOf sends all its requests through a relay to one server.
func clientOf(r *relay, addr func() string) *http.Client {
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		r.hear(far, func(context.Context) (net.Conn, error) { return net.Dial("tcp", addr()) })
		return near, nil
	}
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: dial}}
}
