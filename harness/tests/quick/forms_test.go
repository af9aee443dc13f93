package quick

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// form places an order once for each key, and never says by its status that it has failed.
func (s *shop) form(w http.ResponseWriter, r *http.Request) {
	style, mistake, _ := strings.Cut(s.mistake, " ")
	key := fmt.Sprintf("%x", sha256.Sum256([]byte(r.Header.Get("Idempotency-Key"))))
	commands := []memory.Command{command(memory.Insert, "keys", key, claim{}), command(memory.Insert, "orders", rand.Text(), order{Cents: 5})}
	first := len(commands)
	if mistake == "two-commits" {
		first = 1
	}
	reply, err := s.rows.Do(commands[:first]...)
	if first == 1 && err == nil && reply.Found == nil {
		_, err = s.rows.Do(commands[1])
	}
	message := "Saved"
	if err != nil && mistake != "ignores-errors" {
		message = "Sorry"
	} else if reply.Found != nil && style == "redirect" {
		message = "Exists"
	}
	switch {
	case style == "json":
		fmt.Fprintf(w, `{"trace": %q, "message": %q}`, key, message)
	case style == "flash":
		http.SetCookie(w, &http.Cookie{Name: "flash", Value: message})
		fallthrough
	case style == "redirect" && message == "Saved":
		http.Redirect(w, r, "/orders", http.StatusFound)
	default:
		fmt.Fprintf(w, "<h1>Order</h1><p>%s</p><input value=%q>", message, key)
	}
}

func TestAGuessedSuccessFailsOnlyIfARetryLeavesItsWorkUndone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		shop, answers string
		exit          int
		says          string
	}{
		{"redirect", "", verdict.ExitHeld, "each success redirects"},
		{"redirect ignores-errors", "", verdict.ExitViolated, "acked-durable"},
		{"redirect two-commits", "", verdict.ExitViolated, "acked-durable"},
		{"page", "", verdict.ExitInconclusive, `body: "*Sorry*"`},
		{"page ignores-errors", "", verdict.ExitViolated, "acked-durable"},
		{"json", "", verdict.ExitInconclusive, `"message": "Sorry"`},
		{"flash", "", verdict.ExitInconclusive, `success_or_error: [{redirect: "/orders"}]`},
		{"flash", "success_or_error: [{redirect: /orders}]", verdict.ExitHeld, ""},
		{"flash two-commits", "success_or_error: [{redirect: /orders}]", verdict.ExitViolated, "acked-durable"},
		{"flash ignores-errors", "success: [{redirect: /orders}]", verdict.ExitViolated, "acked-durable"},
	} {
		t.Run(c.shop, func(t *testing.T) {
			t.Parallel()
			lines := "request: {path: /form, body: '{}'}\nonce: [orders]\nanswers: {" + c.answers + "}\n"
			x := open(t, rig.Options{Target: describe(t, c.shop, lines)})
			got := must(x.Crash(t.Context(), crashes.Options{Faults: cuts, First: true}))(t)
			if says := fmt.Sprint(pointsOf(got), got.Open, got.Assumed); got.Exit() != c.exit || !strings.Contains(says, c.says) {
				t.Errorf("exit code %d, want %d and %q: %s", got.Exit(), c.exit, c.says, says)
			}
		})
	}
}

// visit saves a session. Its age is odd once in each process: the first time that another request comes between two steps.
func (s *shop) visit(w http.ResponseWriter, r *http.Request) {
	key := r.Header.Get("Idempotency-Key")
	_, _ = s.rows.Do(command(memory.Put, "doors", "1", map[string]string{"last": key}))
	reply, _ := s.rows.Do(command(memory.Get, "doors", "1", nil))
	age := 86400000
	if !strings.Contains(string(reply.Found), key) && (s.notes.Add(1) == 1 || s.mistake == "odd-each-time") {
		age -= 2
	}
	_, _ = s.rows.Do(command(memory.Insert, "sessions", key, map[string]any{"key": key, "age": age}))
	_ = json.NewEncoder(w).Encode("welcome")
}

func TestADifferenceCountsOnlyIfTheSameOrderShowsItAgain(t *testing.T) {
	t.Parallel()
	const lines = "version: 6\nstores: {ROWS: memory-rows}\nnot_compared: [doors]\nonce: [sessions]\nrequest: {path: /visits, body: '{}'}\n"
	got := test(t, load(t, lines, "MISTAKE: none"), "compete")
	got.wants(t, verdict.ExitInconclusive)
	if r := got.stage(t, "compete").Orders; !r.Searched() || !strings.Contains(fmt.Sprint(r.Open), "sessions.age") {
		t.Errorf("the search has not gone on past the odd value\n%s", got.summary)
	}
	test(t, load(t, lines, "MISTAKE: odd-each-time"), "compete").wants(t, verdict.ExitViolated, "serializable")
}
