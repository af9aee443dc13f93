package quick

import (
	"crypto/rand"
	"net/http"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// sendParcel claims its key before its work. But the loser of a race frees the key, although it is the winner's.
func (s *shop) sendParcel(w http.ResponseWriter, r *http.Request) {
	key := r.Header.Get("Idempotency-Key")
	reply, err := s.rows.Do(command(memory.Get, "keys", key, nil))
	if err == nil && reply.Found != nil {
		return
	}
	reply, err = s.rows.Do(command(memory.Insert, "keys", key, claim{}))
	if err != nil || reply.Refused {
		_, _ = s.rows.Do(command(memory.Delete, "keys", key, nil))
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	_, _ = s.rows.Do(command(memory.Insert, "parcels", rand.Text(), map[string]string{"key": key}))
}

func TestWorkThatARetryDoublesAfterTheRaceIsShownWithTheStepsOfThatRetry(t *testing.T) {
	got := test(t, describe(t, "none", "request: {path: /parcels, body: '{}'}\nonce: [parcels]\n"), "explore")
	got.wants(t, verdict.ExitViolated, "acked-durable", "at-most-once", "someone-succeeds")
	const want = "After the race, a retry wrote again: `INSERT keys`, then `INSERT parcels`."
	if !strings.Contains(strings.Join(strings.Fields(got.summary), " "), want) {
		t.Errorf("the write of the retry is not shown:\n%s", got.summary)
	}
}
