//go:build live

package fault

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// serveReplica is a server with switches, told its address by an argument.
func serveReplica() {
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		panic(err)
	}
	var mu sync.Mutex
	flags := map[string]bool{"idempotency_middleware": true, "new_orders_disabled": false}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /readyz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /pid", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(os.Getpid()) })
	clock := map[string]string{"offset": "0s"}
	admin := func(state any) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			if r.Header.Get("Authorization") != "Bearer "+testToken {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			if r.Method == http.MethodPut {
				_ = json.NewDecoder(r.Body).Decode(state)
			}
			_ = json.NewEncoder(w).Encode(state)
		}
	}
	mux.HandleFunc("/admin/flags", admin(&flags))
	mux.HandleFunc("/admin/clock", admin(&clock))
	_ = http.Serve(listener, mux)
}

func startReplicas(t *testing.T, n int) []*target.Replica {
	t.Helper()
	dir := t.TempDir()
	var replicas []*target.Replica
	for i := 1; i <= n; i++ {
		r := served(t).Replica(i, target.Addresses{Database: "postgres://nowhere"}, dir)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := r.Process().Kill(); err != nil {
				t.Error(err)
			}
		})
		replicas = append(replicas, r)
	}
	return replicas
}

// ask sends one request and gives the decoded answer; the zero value when there is none within the time.
func ask[T any](t *testing.T, url string, within time.Duration) (answer T, ok bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+testToken)
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return answer, false
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		t.Fatal(err)
	}
	return answer, true
}
