package quick

import (
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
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
			shop := load(t, "version: 4\nstores: {ROWS: memory-rows}\n"+orders, c.env)
			test(t, shop, "explore", "crash-points").wants(t, c.exit, c.failed...)
			if file := string(must(os.ReadFile(shop.File()))(t)); strings.Contains(file, c.needless) {
				t.Errorf("the target file has %q:\n%s", c.needless, file)
			}
		})
	}
}
