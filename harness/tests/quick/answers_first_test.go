package quick

import (
	"net/http"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// answerFirst acknowledges an event, and only then notes its key and calls the bank.
func (s *shop) answerFirst(w http.ResponseWriter, r *http.Request) {
	key := r.Header.Get("Idempotency-Key")
	w.Header().Set("Content-Length", "0")
	_ = http.NewResponseController(w).Flush()
	steps := []memory.Command{command(memory.Insert, "keys", key, claim{})}
	if s.mistake == "look-then-insert" {
		steps = []memory.Command{command(memory.Get, "keys", key, nil), command(memory.Put, "keys", key, claim{})}
	}
	time.AfterFunc(2*time.Millisecond, func() {
		for _, step := range steps {
			reply, err := s.rows.Do(step)
			if err != nil || reply.Found != nil && step.Verb != memory.Put {
				return
			}
		}
		_, _ = call("/transfers", "", "{}")
	})
}

func TestAServiceThatAnswersBeforeItsFirstStepIsTestedLikeAnyOther(t *testing.T) {
	const lines = "request: {path: /events, body: '{}'}\n" + bank + "    may_be: lost\nnot_compared: [keys]\n"
	test(t, describe(t, "none", lines), "explore", "crash-points").wants(t, verdict.ExitHeld)
	test(t, describe(t, "look-then-insert", lines), "explore").wants(t, verdict.ExitViolated, "at-most-once")
}
