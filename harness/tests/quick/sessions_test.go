package quick

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/memory"
)

type session struct {
	Data struct {
		Cents int      `json:"cents"`
		Notes []string `json:"notes"`
	} `json:"data"`
	Until time.Time `json:"until"`
}

// saveSession ignores an error, as a framework must that has answered already.
func (s *shop) saveSession(id string, own session) {
	own.Until = time.Now().Add(time.Hour)
	_, _ = s.rows.Do(command(memory.Put, "visitors", id, own))
}

func (s *shop) fillCart(w http.ResponseWriter, _ *http.Request) {
	id, own := rand.Text(), session{}
	own.Data.Cents = 500
	s.saveSession(id, own)
	http.SetCookie(w, &http.Cookie{Name: "v", Value: id})
}

// checkOut orders the cart in a session once for each key, and leaves a message there at each attempt.
func (s *shop) checkOut(w http.ResponseWriter, r *http.Request) {
	id, key := strings.TrimPrefix(r.Header.Get("Cookie"), "v="), r.Header.Get("Idempotency-Key")
	var own session
	reply, err := s.rows.Do(command(memory.Get, "visitors", id, nil))
	if err == nil {
		err = json.Unmarshal(reply.Found, &own)
	}
	if err == nil && own.Data.Cents > 0 {
		_, err = s.rows.Do(command(memory.Insert, "orders", key, order{key, own.Data.Cents}))
	}
	if dir, notes := strings.CutPrefix(s.mistake, "notes-in "); notes && err == nil {
		s.notes.Store(0) // so that it meets no lock
		err = s.noteInFile(dir, key)
	}
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if s.mistake == "empties-cart-late" {
		own.Data.Cents = 0
	}
	own.Data.Notes = append(own.Data.Notes, "Thank you")
	s.saveSession(id, own)
	_ = json.NewEncoder(w).Encode("ordered")
}

const withCart = "version: 6\nstores: {ROWS: memory-rows}\nrequest: {path: /checkout, body: '{}'}\n" +
	"setup: [{request: {path: /carts, body: '{}'}}]\n"

func TestASessionIsSetAsideButNotTheOrdersFromIt(t *testing.T) {
	t.Parallel()
	got := test(t, load(t, withCart, "MISTAKE: none"), "explore", "compete")
	got.wants(t, verdict.ExitHeld)
	if strings.Count(fmt.Sprint(got.Result().Judge().Assumed), "once: [visitors]") != 1 {
		t.Errorf("the result does not say once how to compare the session\n%s", got.summary)
	}
	test(t, load(t, withCart, "MISTAKE: empties-cart-late"), "compete").wants(t, verdict.ExitViolated, "serializable")
	test(t, load(t, withCart+"once: [visitors]", "MISTAKE: none"), "compete").wants(t, verdict.ExitViolated, "serializable")
}

func TestAPairMeetsInRoundsTooIfSomeOfItsStepsCannotBeOrdered(t *testing.T) {
	t.Parallel()
	got := test(t, load(t, withCart, `MISTAKE: "notes-in {{data_dir}}"`), "compete")
	got.wants(t, verdict.ExitHeld)
	if got.stage(t, "compete").Orders.Rounds == "" {
		t.Errorf("only the other steps were ordered\n%s", got.summary)
	}
}
