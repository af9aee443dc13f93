package quick

import (
	"crypto/rand"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// withHabits gives the shop what only one process has, as the words of a text say.
func withHabits(habits string, shop http.Handler) http.Handler {
	if strings.Contains(habits, "lock") {
		file, err := syscall.Open("lock", syscall.O_CREAT, 0o600)
		if err != nil || syscall.Flock(file, syscall.LOCK_EX|syscall.LOCK_NB) != nil {
			log.Fatal("another process has the lock")
		}
	}
	shop = withLimit(os.Getenv("LIMIT"), withStock(os.Getenv("STOCK"), shop))
	own := rand.Text()
	var requests atomic.Int64
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if key := r.Header.Get("Idempotency-Key"); key != "" && strings.Contains(habits, "keys") {
			r.Header.Set("Idempotency-Key", key+own)
		}
		switch {
		case r.URL.Path == "/sessions":
			fmt.Fprintf(w, "{%q: %q}", "token", own)
		case strings.Contains(habits, "sessions") && r.Header.Get("Authorization") != own:
			w.WriteHeader(http.StatusUnauthorized)
		case habits == "hiccups" && requests.Add(1)%2 == 1:
			w.WriteHeader(http.StatusInternalServerError)
		default:
			shop.ServeHTTP(w, r)
		}
	})
}

func TestOnlyThePlainRequestTakesBackProcessesAndKills(t *testing.T) {
	t.Parallel()
	const logIn = "setup: [{for: run, request: {path: /sessions}, save: {session: token}}]\nauth: {Authorization: '{{session}}'}\n"
	for _, c := range []struct {
		habits, start, says string
		alone               bool
		exit                int
	}{
		{"lock", "", "duplicates at two processes are not tested", true, verdict.ExitHeld},
		{"lock and keys", "", "is killed", true, verdict.ExitViolated},
		{"sessions", "", "kills of the server", true, verdict.ExitHeld},
		{"sessions and keys", "", "a retry after a restart did the work again", true, verdict.ExitInconclusive},
		{"sessions", "replicas: 2", "401", false, verdict.ExitInconclusive},
		{"keys", "", "instead of 1", false, verdict.ExitViolated},
		{"hiccups", "", "500", false, verdict.ExitInconclusive},
	} {
		t.Run(c.habits+c.start, func(t *testing.T) {
			t.Parallel()
			shop := load(t, "version: 6\nstores: {ROWS: memory}\n"+orders+logIn, "HABITS: "+c.habits, c.start)
			got := test(t, shop, "crash-points")
			alone := must(target.Load(shop.File()))(t).Start.OneProcess
			said := strings.Join(strings.Fields(got.summary), " ")
			if got.Exit() != c.exit || alone != c.alone || !strings.Contains(said, c.says) {
				t.Errorf("exit code %d:\n%s\n%s", got.Exit(), got.summary, must(os.ReadFile(shop.File()))(t))
			}
		})
	}
}
