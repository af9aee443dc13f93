package conformance_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/cmd/internal/conformance"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Each mistake of the payments service below fails the requirements that it breaks, and no other.
var mistakes = map[string]map[string]verdict.Result{
	"":                        {},
	"uuids only":              {"string": verdict.Failed, "not-a-string": verdict.Failed},
	"any text":                {"not-a-string": verdict.Failed},
	"cut keys":                {"exact-match": verdict.Failed},
	"known payloads":          {"other-key": verdict.Failed},
	"no keys":                 {"retry-once": verdict.Failed, "race-once": verdict.Failed, "in-progress": verdict.Failed, "reuse-once": verdict.Failed, "reuse-answer": verdict.Failed},
	"refused retries":         {"retry-answer": verdict.Failed},
	"retries are executed":    {"retry-once": verdict.Failed, "race-once": verdict.Failed}, // clients retry after 409
	"late claims":             {"race-once": verdict.Failed, "in-progress": verdict.Failed},
	"waiting":                 {"in-progress": verdict.Failed},
	"403 without a key":       {"missing": verdict.Failed},
	"optional keys":           {"missing": verdict.NotTested},
	"400 for another payload": {"reuse-answer": verdict.Failed},
	"no fingerprint":          {"reuse-answer": verdict.NotTested},
	"both payloads":           {"reuse-once": verdict.Failed, "reuse-answer": verdict.Failed},
	"forgetful refusals":      {"uncorrected": verdict.Failed},
	"bare errors":             {"documentation": verdict.Failed},
	"shared keys":             {"other-client": verdict.Failed},
	"no ids": {
		"exact-match": verdict.NotTested, "reuse-once": verdict.NotTested, "other-key": verdict.NotTested, "retry-once": verdict.NotTested,
		"race-once": verdict.NotTested, "other-client": verdict.NotTested,
	},
}

func TestEachRequirementFailsForItsMistakeAlone(t *testing.T) {
	server := httptest.NewServer(&payments{claims: map[string]*claim{}, again: map[string]chan struct{}{}, known: map[string]int{}})
	t.Cleanup(server.Close)
	var running errgroup.Group
	running.SetLimit(8) // they wait most of the time
	results, broken := sync.Map{}, map[string]bool{}
	for mistake := range mistakes {
		running.Go(func() error {
			result, err := test(t, server.URL, mistake)
			results.Store(mistake, result)
			return err
		})
	}
	if err := running.Wait(); err != nil {
		t.Fatal(err)
	}
	for mistake, want := range mistakes {
		found, _ := results.Load(mistake)
		result := found.(verdict.Conformance)
		wrong := false
		for _, r := range result.Requirements {
			expected := cmp.Or(want[r.ID], verdict.Passed)
			if r.ID == "published" { // no request shows it
				expected = verdict.NotTested
			}
			if r.Result != expected {
				t.Errorf("%s: %s: %s, want %s: %s %q", mistake, r.ID, r.Result, expected, r.Why, r.Exchanges)
			}
			if shown := len(r.Exchanges) > 0 && len(r.ByHand) > 0; !shown && r.ID != "published" || r.Why == "" && r.Result != verdict.Passed {
				t.Errorf("%s: %s: %s, and it does not say why: %+v", mistake, r.ID, r.Result, r)
			}
			wrong = wrong || r.Result == verdict.Failed && r.Level.IsRequired()
			broken[r.ID] = broken[r.ID] || r.Result == verdict.Failed || r.ID == "published"
		}
		code := verdict.ExitHeld
		if wrong {
			code = verdict.ExitViolated
		} else if mistake == "no ids" {
			code = verdict.ExitInconclusive
		}
		if got := result.Exit(); got != code && len(result.Doubts) == 0 { // doubts are about the machine that the test runs on
			t.Errorf("%s: exit code %d, want %d", mistake, got, code)
		}
	}
	for id, is := range broken {
		if !is {
			t.Errorf("no mistake breaks %s", id)
		}
	}
}

// test tests the service with a mistake, for two users.
func test(t *testing.T, base, mistake string) (verdict.Conformance, error) {
	described, err := conformance.Request{URL: base + "/payments", Method: http.MethodPost, Body: `{"amount": {{number:1-999999}}}`}.Target()
	if err != nil {
		return verdict.Conformance{}, err
	}
	described.Auth = nil
	for _, name := range []string{"ann", "ben"} {
		described.Users = append(described.Users, target.User{Name: name, Headers: map[string]string{"Authorization": name, "Mistake": mistake}})
	}
	described.SlowBody.Text = slow
	if described, err = described.Complete(base); err != nil {
		return verdict.Conformance{}, err
	}
	return conformance.Run(t.Context(), nil, conformance.Options{Target: described, Seed: 1, Dir: t.TempDir()})
}

// payments follows the draft, or makes the mistake that a request names.
type payments struct {
	mu     sync.Mutex
	claims map[string]*claim
	again  map[string]chan struct{} // closed when the second request under a key arrives
	known  map[string]int           // payments by payload
	last   int
}

type claim struct {
	body string
	id   int
	done chan struct{}
}

// slow is a payment that ends only after its duplicate has arrived, and which takes noticeably longer than a retry.
const slow = `{"amount": 0}`

func (s *payments) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	text, _ := io.ReadAll(r.Body)
	mistake, body := r.Header.Get("Mistake"), string(text)
	refuse := func(status int, title string) {
		problem := map[string]string{"type": "https://example.com/idempotency", "title": title}
		if mistake == "bare errors" {
			problem = map[string]string{"error": title}
		}
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(problem)
	}
	sender := mistake + r.Header.Get("Authorization")
	s.mu.Lock()
	again := s.again[sender+r.Header.Get("Idempotency-Key")]
	if again == nil {
		again = make(chan struct{})
		s.again[sender+r.Header.Get("Idempotency-Key")] = again
	} else {
		select {
		case <-again:
		default:
			close(again)
		}
	}
	s.mu.Unlock()
	pay := func() int {
		took := 5 * time.Millisecond
		if body == slow {
			s.mu.Lock()
			s.known[mistake+" slow payments"]++
			isControl := s.known[mistake+" slow payments"] <= 2 // its duplicate comes only after its answer
			s.mu.Unlock()
			if !isControl {
				select {
				case <-again:
				case <-r.Context().Done():
				}
			}
			took = 500 * time.Millisecond
		}
		time.Sleep(took)
		s.mu.Lock()
		defer s.mu.Unlock()
		if id := s.known[sender+body]; id != 0 && mistake == "known payloads" {
			return id
		}
		s.last++
		s.known[sender+body] = s.last
		return s.last
	}
	paid := func(id int) {
		w.WriteHeader(http.StatusCreated)
		if mistake == "no ids" {
			fmt.Fprint(w, `{"paid": true}`)
		} else {
			fmt.Fprintf(w, `{"id": %d}`, id)
		}
	}
	line := r.Header.Get("Idempotency-Key")
	key := strings.Trim(line, `"`)
	switch quoted := key != line; {
	case line == "" && mistake == "optional keys", mistake == "no keys" && line != "":
		paid(pay())
		return
	case line == "" && mistake == "403 without a key":
		refuse(http.StatusForbidden, "no key")
		return
	case line == "", quoted && mistake == "uuids only", !quoted && mistake != "uuids only" && mistake != "any text":
		refuse(http.StatusBadRequest, "Idempotency-Key is missing or no String")
		return
	}
	if mistake == "cut keys" {
		key = key[:len(key)-1]
	}
	key = mistake + key
	if mistake != "shared keys" {
		key = r.Header.Get("Authorization") + key
	}

	s.mu.Lock()
	known := s.claims[key]
	if known == nil && mistake == "late claims" {
		s.mu.Unlock()
		time.Sleep(5 * time.Millisecond)
		s.mu.Lock()
	}
	if known == nil {
		own := &claim{body: body, done: make(chan struct{})}
		s.claims[key] = own
		s.mu.Unlock()
		own.id = pay()
		close(own.done)
		paid(own.id)
		return
	}
	other := known.body != body
	if other && mistake == "forgetful refusals" {
		known.body = body
	}
	s.mu.Unlock()
	switch {
	case other && mistake == "both payloads":
		paid(pay())
		return
	case other && mistake == "400 for another payload":
		refuse(http.StatusBadRequest, "Idempotency-Key is already used")
		return
	case other && mistake != "no fingerprint":
		refuse(http.StatusUnprocessableEntity, "Idempotency-Key is already used")
		return
	}
	select {
	case <-known.done:
	default:
		if mistake != "waiting" && mistake != "late claims" {
			refuse(http.StatusConflict, "a request is outstanding")
			return
		}
		<-known.done
	}
	if mistake == "retries are executed" {
		paid(pay())
		return
	}
	if mistake == "refused retries" {
		refuse(http.StatusGone, "done before") // after 409 the clients would ask again for seconds
		return
	}
	paid(known.id)
}
