package quick

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/store/memory"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// sell takes a lamp from a stock that no test uses up, once for each key. It tries again if the stock has changed
// meanwhile. With the mistake checks-once, it then does not look whether a lamp is left.
func (s *shop) sell(r *http.Request, _ []byte) (int, any, error) {
	key := r.Header.Get("Idempotency-Key")
	for try := range 100 {
		read, err := s.rows.Do(command(memory.Get, "stock", "lamp", nil))
		if err != nil {
			return 0, nil, err
		}
		sale, err := s.rows.Do(command(memory.Get, "sales", key, nil))
		if err != nil || sale.Found != nil {
			return http.StatusCreated, "sold", err
		}
		stock := map[string]int{"left": 100_000}
		_ = json.Unmarshal(read.Found, &stock) // the first sale finds no row
		if stock["left"] <= 0 && (try == 0 || s.mistake != "checks-once") {
			return http.StatusGone, "sold out", nil
		}
		stock["left"]--
		take := command(memory.Put, "stock", "lamp", stock)
		take.Was = read.Found
		reply, err := s.rows.Do(command(memory.Insert, "sales", key, map[string]string{"buyer": key}), take)
		if err != nil || !reply.Refused {
			return http.StatusCreated, "sold", err
		}
	}
	return 0, nil, errors.New("too many buyers")
}

func TestTwoRequestsRaceForTheLastOfALargeStock(t *testing.T) {
	t.Parallel()
	lines := fmt.Sprintf("version: %d\nstores: {ROWS: memory-rows}\nrequest: {path: /sales, body: '{}'}\n", target.Version)
	test(t, load(t, lines, "MISTAKE: none"), "compete").wants(t, verdict.ExitHeld)
	test(t, load(t, lines, "MISTAKE: checks-once"), "compete").wants(t, verdict.ExitViolated, "serializable")
}
