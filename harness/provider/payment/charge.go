package payment

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// chargeRequest is the body of POST /v1/charges.
type chargeRequest struct {
	AmountCents int64  `json:"amount_cents"`
	Plan        string `json:"plan"`
	UserID      int64  `json:"user_id"`
	// OperationID is a label for readers of the ledger. Each retry of a payment may
	// have its own, so a claim does not hold it.
	OperationID string `json:"operation_id"`
}

// attempt is one call that was not refused, and what was decided about it.
type attempt struct {
	key       string // empty when the call is not deduplicated
	behaviour Behaviour
	fails     bool
	replay    *Charge // the charge that was made for the key before
}

// postCharge makes a charge. It does so even if the client hangs up, as a real provider would.
func (h *Handler) postCharge(w http.ResponseWriter, r *http.Request) {
	h.received.Add(1)
	var request chargeRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, bodyLimit)).Decode(&request); err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("the body is not a charge: %w", err))
		return
	}
	if request.AmountCents <= 0 {
		refuse(w, http.StatusBadRequest, errors.New("amount_cents must be positive"))
		return
	}
	key := r.Header.Get("Idempotency-Key")
	a, code, err := h.accept(key, request)
	if err != nil {
		refuse(w, code, err)
		return
	}
	defer h.calls.Done()

	if delay := time.Duration(a.behaviour.DelayMillis) * time.Millisecond; delay > 0 {
		select {
		case <-time.After(delay):
		case <-h.closing:
			h.release(a)
			refuse(w, http.StatusServiceUnavailable, errClosing)
			return
		}
	}
	if a.fails && !a.behaviour.FailAfterActing {
		h.release(a)
		a.behaviour.Fail(w, "failed on purpose, before acting")
		return
	}
	charge := a.replay
	if charge == nil {
		made, err := h.ledger.add(Charge{
			Key: key, UserID: request.UserID, AmountCents: request.AmountCents, Plan: request.Plan,
			OperationID: request.OperationID, At: time.Now().UTC().Round(0), // without the monotonic clock, which JSON does not keep
		})
		if err != nil {
			h.release(a)
			refuse(w, http.StatusInternalServerError, err)
			return
		}
		h.record(made)
		charge = &made
	}
	if delay := time.Duration(a.behaviour.ReplyDelayMillis) * time.Millisecond; delay > 0 {
		select {
		case <-time.After(delay):
		case <-h.closing: // the charge stands: reply now
		}
	}
	if a.fails {
		a.behaviour.Fail(w, "failed on purpose, after acting")
		return
	}
	if a.replay != nil {
		w.Header().Set("Idempotency-Replayed", "true")
	}
	answer(w, http.StatusCreated, charge)
}

// accept decides whether a call fails, and claims its key if no call has done so. It
// returns the status code for a call that it refuses. The caller must end every other
// call with calls.Done.
func (h *Handler) accept(key string, request chargeRequest) (a *attempt, code int, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return nil, http.StatusServiceUnavailable, errClosing
	}
	a = &attempt{key: key}
	a.behaviour, a.fails = h.Next()
	if a.behaviour.NoDedup {
		a.key = ""
	}
	if a.key != "" {
		request.OperationID = ""
		var state callkey.State
		switch state, a.replay = h.keys.Claim(a.key, request); state {
		case callkey.Mismatch:
			return nil, http.StatusUnprocessableEntity, errors.New("the key was used for another request")
		case callkey.InFlight:
			return nil, http.StatusConflict, errors.New("a call with this key is under way")
		}
	}
	h.calls.Add(1)
	return a, 0, nil
}

// record stores a charge under its key. If a ledger that was written with NoDedup
// has several charges for a key, the first one counts.
func (h *Handler) record(charge Charge) {
	if charge.Key == "" {
		return
	}
	request := chargeRequest{AmountCents: charge.AmountCents, Plan: charge.Plan, UserID: charge.UserID}
	h.keys.Finish(charge.Key, request, &charge)
}

// release frees the key of a call that has made no charge.
func (h *Handler) release(a *attempt) {
	if a.key != "" {
		h.keys.Release(a.key)
	}
}
