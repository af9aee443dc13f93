package payment

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// bodyLimit is the largest request that is read, in bytes.
const bodyLimit = 1 << 20

// errClosing is the answer to calls during and after Close.
var errClosing = errors.New("the provider is closing")

// Handler is the provider without a listener. It is safe for concurrent use.
type Handler struct {
	mux     *http.ServeMux
	ledger  *ledger
	closing chan struct{} // closed by Close, ends all delays

	received atomic.Int64 // charges requested

	Policy // how charges are treated

	keys callkey.Store[chargeRequest, Charge]

	mu     sync.Mutex
	calls  sync.WaitGroup
	closed bool
}

// NewHandler opens the ledger in dir and takes over the keys of its charges.
func NewHandler(dir string, behaviour Behaviour) (*Handler, error) {
	h := &Handler{mux: http.NewServeMux(), closing: make(chan struct{})}
	if err := h.SetBehaviour(behaviour); err != nil {
		return nil, err
	}
	ledger, charges, err := openLedger(dir)
	if err != nil {
		return nil, err
	}
	h.ledger = ledger
	for _, charge := range charges {
		h.record(charge)
	}
	h.mux.HandleFunc("POST /v1/charges", h.postCharge)
	h.mux.HandleFunc("GET /v1/charges", h.listCharges)
	h.mux.HandleFunc("PUT /v1/behaviour", h.putBehaviour)
	h.mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
	})
	return h, nil
}

// ServeHTTP answers one call of the protocol.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) { h.mux.ServeHTTP(w, r) }

// Calls is the number of charges requested so far, including those that failed.
func (h *Handler) Calls() int64 { return h.received.Load() }

// ForgetKeys lets all keys expire. Their charges stay in the ledger.
func (h *Handler) ForgetKeys() { h.keys.Forget() }

// Ledger returns all charges, oldest first, as they are on disk.
func (h *Handler) Ledger() ([]Charge, error) { return h.ledger.read() }

// Close ends delays, waits for calls under way and closes the ledger. Later calls of
// the protocol get 503. A second Close does nothing.
func (h *Handler) Close() error {
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return nil
	}
	h.closed = true
	close(h.closing)
	h.mu.Unlock()
	h.calls.Wait()
	if err := h.ledger.close(); err != nil {
		return fmt.Errorf("close the ledger: %w", err)
	}
	return nil
}

func (h *Handler) listCharges(w http.ResponseWriter, _ *http.Request) {
	charges, err := h.Ledger()
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	if charges == nil {
		charges = []Charge{} // an empty list, not null
	}
	answer(w, http.StatusOK, charges)
}

func (h *Handler) putBehaviour(w http.ResponseWriter, r *http.Request) {
	var behaviour Behaviour
	decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, bodyLimit))
	decoder.DisallowUnknownFields() // otherwise a misspelt fault would have no effect, and the run would pass
	err := decoder.Decode(&behaviour)
	if err == nil {
		err = h.SetBehaviour(behaviour)
	}
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	answer(w, http.StatusOK, behaviour)
}

func refuse(w http.ResponseWriter, code int, reason error) {
	answer(w, code, map[string]string{"error": reason.Error()})
}

func answer(w http.ResponseWriter, code int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // fails only when the client is gone
}
