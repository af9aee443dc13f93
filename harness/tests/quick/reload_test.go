package quick

import (
	"crypto/rand"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/stages"
)

// withMemory notes the start of the shop in a folder, and lets it go wrong at each route but the first that it has served.
func withMemory(habit string, next http.Handler) http.Handler {
	then, starts, has := strings.Cut(habit, " in ")
	if !has {
		return next
	}
	if err := os.Mkdir(filepath.Join(starts, rand.Text()), 0o700); err != nil {
		log.Fatal(err)
	}
	var first atomic.Pointer[string]
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		first.CompareAndSwap(nil, &r.URL.RawQuery)
		switch {
		case *first.Load() == r.URL.RawQuery:
		case then == "skips the work":
			w.WriteHeader(http.StatusCreated)
			return
		case then == "ignores the key":
			r.Header.Set("Idempotency-Key", rand.Text())
		}
		next.ServeHTTP(w, r)
	})
}

func TestRoutesShareProcessesUnlessTheirMemoryChangesTheResult(t *testing.T) {
	t.Parallel()
	const lines = `version: 6
stores: {ROWS: memory}
endpoints:
  one: {path: '/orders?one', body: '{"cents": 5}', key: {header: Idempotency-Key}}
  two: {path: '/orders?two', body: '{"cents": 7}', key: {header: Idempotency-Key}}
`
	// Each check starts two servers. The later stage of each route finds those of the other route.
	for then, want := range map[string]int{"works": 4, "skips the work": 8, "ignores the key": 8} {
		t.Run(then, func(t *testing.T) {
			t.Parallel()
			starts := t.TempDir()
			shop := load(t, lines, fmt.Sprintf("MEMORY: %q", then+" in "+starts))
			o := stages.Options{Target: shop, File: shop.File(), Out: t.TempDir(), Seed: 1, Only: []string{"fail-open"}, Parallel: 1}
			got := must(must(stages.New(o))(t).Run(t.Context()))(t)
			if judged := got.Result().Judge(); judged.Exit != verdict.ExitHeld {
				t.Errorf("exit code %d with %+v and %+v", judged.Exit, judged.Findings, judged.Questions)
			}
			if n := len(must(os.ReadDir(starts))(t)); n != want {
				t.Errorf("%d starts, want %d", n, want)
			}
		})
	}
}
