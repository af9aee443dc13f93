package callkey

import (
	"bytes"
	"crypto/sha256"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
)

// What a service does with a used key and other parameters.
const (
	Refuses = "refuses"
	Replays = "replays"
)

// mismatchError has the type by which Stripe's clients know the error.
const mismatchError = `{"error":{"type":"idempotency_error","message":"this idempotency key was first used with other parameters"}}`

// Replayer answers a repeated key as Stripe does (https://docs.stripe.com/api/idempotent_requests): with the first answer,
// or with an error if the parameters differ. A key belongs to one method and path.
type Replayer struct {
	Rule     Rule
	Mismatch string       // Refuses or Replays; "" refuses only for a standard key
	Next     http.Handler // answers at once
	Account  bool         // a key belongs to all paths, and a call that is refused with 400 leaves it free

	mu   sync.Mutex // one call at a time, so that none finds its key in flight
	keys Store[[sha256.Size]byte, httptest.ResponseRecorder]
}

// Forget frees all keys.
func (s *Replayer) Forget() { s.keys.Forget() }

func (s *Replayer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	params := Read(r, body)
	key := s.Rule.Find(r.Header, params)
	if key.Value == "" || r.Method == http.MethodGet || r.Method == http.MethodHead {
		s.Next.ServeHTTP(w, r)
		return
	}
	var compared [sha256.Size]byte
	if s.Mismatch == Refuses || s.Mismatch == "" && key.Standard() {
		compared = params.Digest
	}
	id := r.Method + " " + r.URL.EscapedPath() + " " + key.Value
	if s.Account {
		id, compared = key.Value, sha256.Sum256(append(compared[:], id...))
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	state, answer := s.keys.Claim(id, compared)
	switch state {
	case Fresh:
		answer = httptest.NewRecorder()
		s.Next.ServeHTTP(answer, r)
		if answer.Code == http.StatusNotFound || s.Account && answer.Code == http.StatusBadRequest { // no endpoint has run
			s.keys.Release(id)
		} else {
			s.keys.Finish(id, compared, answer)
		}
	case Done:
		w.Header().Set("Idempotent-Replayed", "true")
	default:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusBadRequest)
		_, _ = io.WriteString(w, mismatchError)
		return
	}
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	_, _ = w.Write(answer.Body.Bytes())
}
