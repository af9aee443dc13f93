package service

import (
	"compress/gzip"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
)

func TestAnAnswerThatInflatesPastTheLimitIsAnErrorAndIsNotCut(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		zip := gzip.NewWriter(w)
		defer zip.Close()
		_, _ = zip.Write(make([]byte, answerlimit.Bytes+1))
	}))
	defer server.Close()
	var client Client
	// With Accept-Encoding, the transport leaves the body compressed.
	for _, headers := range []http.Header{{}, {"Accept-Encoding": {"gzip"}}} {
		a, err := client.Send(t.Context(), http.MethodPost, server.URL, nil, headers)
		if !errors.Is(err, answerlimit.ErrTooLarge) || len(a.Body) > 0 {
			t.Errorf("%v: %d bytes, %v", headers, len(a.Body), err)
		}
	}
}

func TestARateLimitIsWaitedForOrElseBlamedByItself(t *testing.T) {
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1) == 1 || r.URL.Path == "/closed" {
			w.Header().Set("Retry-After", r.URL.Query().Get("for"))
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}))
	defer server.Close()
	var client Client
	if a, err := client.Send(t.Context(), http.MethodPost, server.URL+"?for=0", nil, http.Header{}); err != nil || a.Status != http.StatusOK {
		t.Errorf("a short limit: %v, %v", a, err)
	}
	_, err := client.Send(t.Context(), http.MethodPost, server.URL+"/closed?for=600", nil, http.Header{})
	said := fmt.Sprint(WithLastWords(t.Context(), nil, fmt.Errorf("check the CSRF token: %w", err)))
	if asked.Load() != 3 || !strings.Contains(said, "rate limit") || strings.Contains(said, "CSRF") {
		t.Errorf("a long limit, after %d requests: %s", asked.Load(), said)
	}
}
