package callkey

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
)

// What a service does with a used key and other parameters.
const (
	Refuses = "refuses"
	Replays = "replays"
)

// WriteError answers as Stripe does, whose clients know an error by its type and code. code may be "".
func WriteError(w http.ResponseWriter, status int, kind, code, message string) {
	problem := map[string]string{"type": kind, "message": message}
	if code != "" {
		problem["code"] = code
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"error": problem}) // fails only when the client is gone
}

// Replayer answers a repeated key as Stripe does (https://docs.stripe.com/api/idempotent_requests): with the first answer,
// or with an error if the parameters differ. A key belongs to one method and path.
type Replayer struct {
	Rule     Rule
	Mismatch string       // Refuses or Replays; "" refuses only for a standard key
	Next     http.Handler // answers at once
	Account  bool         // a key belongs to all paths, and a call with an invalid parameter leaves it free

	Lives

	mu   sync.Mutex // one call at a time, so that only Trouble lets a call find its key in flight
	keys Store[[sha256.Size]byte, result]
}

// result is what the first call under a key has left.
type result struct {
	*httptest.ResponseRecorder
	failed bool // the caller got a 500 in its place
}

// Trouble is how the service behaves during one call.
type Trouble struct {
	Work    func() // takes the time that passes before the service acts; may be nil
	Fails   bool   // the caller is going to get a 500 in place of the answer
	Failing bool   // the service has not recovered yet, so a key whose call got a 500 gets it again
}

// Forget frees all keys, and lets Next forget what belongs to them.
func (s *Replayer) Forget() {
	s.keys.Forget()
	if next, can := s.Next.(interface{ Forget() }); can {
		next.Forget()
	}
}

func (s *Replayer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer(w, r, Trouble{})()
}

// Begin answers a call, and keeps its key in flight until end is called.
func (s *Replayer) Begin(w http.ResponseWriter, r *http.Request, t Trouble) (end func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.answer(w, r, t)
}

// work lets other calls in meanwhile.
func (s *Replayer) work(t Trouble) {
	if t.Work != nil {
		s.mu.Unlock()
		defer s.mu.Lock()
		t.Work()
	}
}

func (s *Replayer) answer(w http.ResponseWriter, r *http.Request, t Trouble) (end func()) {
	end = func() {}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return end
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	params := Read(r, body)
	key := s.Rule.Find(r.Header, params)
	if key.Value == "" || r.Method == http.MethodGet || r.Method == http.MethodHead {
		s.work(t)
		s.Next.ServeHTTP(w, r)
		return end
	}
	var compared [sha256.Size]byte
	if s.Mismatch == Refuses || s.Mismatch == "" && key.Standard() {
		compared = params.Digest
	}
	id := r.Method + " " + r.URL.EscapedPath() + " " + key.Value
	if s.Account {
		id, compared = key.Value, sha256.Sum256(append(compared[:], id...))
	}

	state, first := s.keys.Claim(id, compared)
	s.work(t)
	switch state {
	case Fresh:
		first = &result{httptest.NewRecorder(), t.Fails}
		s.Next.ServeHTTP(first, r)
		if first.Code == http.StatusNotFound || s.Account && refusesParameter(first.Body.Bytes()) { // no endpoint has run
			s.keys.Release(id)
		} else {
			end = func() { s.keys.Finish(id, compared, first) }
		}
	case Done:
		w.Header().Set("Idempotent-Replayed", "true")
		if first.failed && t.Failing {
			w.Header().Set("Stripe-Should-Retry", "false")
			WriteError(w, http.StatusInternalServerError, "api_error", "", "the first call under this idempotency key failed")
			return end
		}
	case InFlight:
		WriteError(w, http.StatusConflict, "idempotency_error", "idempotency_key_in_use",
			"another call under this idempotency key is in progress")
		return end
	default:
		WriteError(w, http.StatusBadRequest, "idempotency_error", "", "this idempotency key was first used with other parameters")
		return end
	}
	maps.Copy(w.Header(), first.Header())
	w.WriteHeader(first.Code)
	_, _ = w.Write(first.Body.Bytes())
	return end
}

// refusesParameter reports whether an answer is one of Stripe's validation. A refusal about a state is kept like any answer.
func refusesParameter(answer []byte) bool {
	var refusal struct{ Error struct{ Code string } }
	return json.Unmarshal(answer, &refusal) == nil && strings.HasPrefix(refusal.Error.Code, "parameter_")
}
