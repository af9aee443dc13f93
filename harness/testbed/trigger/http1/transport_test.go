package http1

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

// serve returns a server, and a function that gets a path from it with a key, on kept connections.
func serve(t *testing.T, h http.HandlerFunc) (*httptest.Server, *Transport, func(context.Context, string) (string, error)) {
	server, transport := httptest.NewServer(h), &Transport{Keep: 1}
	t.Cleanup(server.Close)
	t.Cleanup(transport.CloseIdleConnections)
	return server, transport, func(ctx context.Context, path string) (string, error) {
		r, _ := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+path, nil)
		r.Header.Set("Idempotency-Key", "k")
		answer, err := transport.RoundTrip(r)
		if err != nil {
			return "", err
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		return string(body), err
	}
}

func TestARequestOnAConnectionThatDiesIsNotSentAgain(t *testing.T) {
	var arrived atomic.Int32
	_, _, get := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		if arrived.Add(1); r.URL.Path == "/die" {
			panic(http.ErrAbortHandler)
		}
	})
	if _, err := get(t.Context(), "/"); err != nil {
		t.Fatal(err)
	}
	if _, err := get(t.Context(), "/die"); !errors.Is(err, io.EOF) || arrived.Load() != 2 {
		t.Errorf("%d requests arrived, and the error is %v; want 2 and EOF", arrived.Load(), err)
	}
}

func TestAConnectionIsKeptUntilTheServerClosesIt(t *testing.T) {
	server, transport, get := serve(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.RemoteAddr) })
	first, _ := get(t.Context(), "/")
	if second, err := get(t.Context(), "/"); err != nil || second != first {
		t.Fatalf("the requests came from %s and %s: %v", first, second, err)
	}
	server.CloseClientConnections()
	_, _ = transport.idle[server.URL][0].Read(make([]byte, 1)) // returns when the end has arrived
	if third, err := get(t.Context(), "/"); err != nil || third == first {
		t.Errorf("the request after the end came from %s: %v", third, err)
	}
}

func TestTheContextEndsTheWaitForAnAnswer(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	_, _, get := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	if _, err := get(ctx, "/"); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

func TestACompressedAnswerIsDecompressed(t *testing.T) {
	_, _, get := serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Encoding", r.Header.Get("Accept-Encoding"))
		zip := gzip.NewWriter(w)
		defer zip.Close()
		_, _ = io.WriteString(zip, "text")
	})
	if body, err := get(t.Context(), "/"); body != "text" || err != nil {
		t.Errorf("%q, %v", body, err)
	}
}
