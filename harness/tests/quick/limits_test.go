package quick

import (
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// withLimit lets a process answer a number of requests; any number for "".
func withLimit(limit string, shop http.Handler) http.Handler {
	most, _ := strconv.ParseInt(limit, 10, 64)
	var requests atomic.Int64
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if most > 0 && requests.Add(1) > most {
			w.Header().Set("Retry-After", "3600")
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
		shop.ServeHTTP(w, r)
	})
}

// withStock lets a process take a number of keys, and refuse all further ones; any number for "".
func withStock(stock string, shop http.Handler) http.Handler {
	most, _ := strconv.Atoi(stock)
	var mu sync.Mutex
	taken := map[string]bool{}
	admits := func(key string) bool {
		mu.Lock()
		defer mu.Unlock()
		if len(taken) < most {
			taken[key] = true
		}
		return most == 0 || key == "" || taken[key]
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !admits(r.Header.Get("Idempotency-Key")) {
			w.WriteHeader(http.StatusConflict)
			return
		}
		shop.ServeHTTP(w, r)
	})
}

func TestAStockInMemoryThatOutlastsTheFirstRewindsGetsNewProcesses(t *testing.T) {
	t.Parallel()
	shop := load(t, "version: 6\nstores: {ROWS: memory-rows}\nrewind: stores\n"+orders, "STOCK: '4'")
	test(t, shop, "explore").wants(t, verdict.ExitHeld)
	if file := string(must(os.ReadFile(shop.File()))(t)); !strings.Contains(file, "rewind: processes") {
		t.Errorf("the target file keeps its processes:\n%s", file)
	}
}

func TestARateLimitInMemoryNeedsNoStartForEachAttempt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		env, needless string
		exit          int
		failed        []string
	}{
		{"LIMIT: '30'", "rewind:", verdict.ExitHeld, nil},
		{"LIMIT: '10', MISTAKE: two-commits", "rewind: processes", verdict.ExitViolated, []string{"acked-durable"}},
	} {
		t.Run(c.env, func(t *testing.T) {
			t.Parallel()
			shop := load(t, "version: 6\nstores: {ROWS: memory-rows}\n"+orders, c.env)
			test(t, shop, "explore", "crash-points").wants(t, c.exit, c.failed...)
			if file := string(must(os.ReadFile(shop.File()))(t)); strings.Contains(file, c.needless) {
				t.Errorf("the target file has %q:\n%s", c.needless, file)
			}
		})
	}
}
