package idempotency

import (
	"context"
	"errors"
	"net/http"
	"time"
)

const (
	// maxClaims bounds how often a request claims its key again because the other request's record has gone (contract section 6.3).
	maxClaims = 4
	// failTime bounds the attempt to mark a record failed. A record that stays in flight becomes stale.
	failTime = time.Second
)

// serveKey claims the key and executes, or answers from the record. If the record has gone in the meantime, it claims again.
func (e *endpoint) serveKey(ctx, storeCtx context.Context, req *Request) *Response {
	for range maxClaims {
		claim, rec, err := e.claim(storeCtx, req)
		held := errors.Is(err, ErrHeld)
		switch {
		case errors.Is(err, ErrUserDeleted):
			return answer(http.StatusUnauthorized, "unauthorized")
		case err != nil && !held:
			return e.outage(ctx, req, StoreOutage{Stage: AtClaim, Err: err})
		case claim != nil:
			e.count.miss.Inc()
			return e.execute(ctx, req, claim)
		}
		if rec == nil {
			if rec, err = e.read(storeCtx, req); err != nil {
				return e.outage(ctx, req, StoreOutage{Stage: AtRead, Err: err})
			}
		}
		if held && rec == nil {
			break
		}
		if resp := e.fromRecord(ctx, storeCtx, req, rec); resp != nil {
			return resp
		}
	}
	// Another request has the key, and its record is not visible, or other requests were first each time.
	e.count.hit.Inc()
	e.count.inFlight.Inc()
	return inFlight()
}

// claim also returns the record, if the claimer has read it.
func (e *endpoint) claim(ctx context.Context, req *Request) (*Claim, *Record, error) {
	if c, reads := e.parts.Claimer.(ReadingClaimer); reads {
		return c.ClaimOrRead(ctx, req, e.parts.Auditor)
	}
	claim, err := e.parts.Claimer.Claim(ctx, req)
	return claim, nil, err
}

// read tries again without the replay's audit row on routes that fail open.
func (e *endpoint) read(ctx context.Context, req *Request) (*Record, error) {
	rec, err := e.parts.Claimer.Read(ctx, req, e.parts.Auditor)
	if err != nil && e.route.Tier != FailClosed && ctx.Err() == nil {
		e.log(req, "read without replay audit", err)
		return e.parts.Claimer.Read(ctx, req, nil)
	}
	return rec, err
}

// fromRecord answers a duplicate. It returns nil when the record has gone and the request should claim again. The hash is compared before the
// status (contract section 4).
func (e *endpoint) fromRecord(ctx, storeCtx context.Context, req *Request, rec *Record) *Response {
	switch {
	case rec == nil:
		return nil

	case rec.Expired:
		if err := e.parts.Claimer.Discard(storeCtx, rec); err != nil {
			return e.outage(ctx, req, StoreOutage{Stage: AtRetire, Err: err})
		}
		return nil

	case rec.Hash != req.Hash:
		e.count.hit.Inc()
		e.count.mismatch.Inc()
		return answer(http.StatusUnprocessableEntity, "idempotency_key_body_mismatch")

	case rec.Status == Completed && e.route.NoReplay:
		// The answer was not stored, so the action runs again.
		claim, err := e.parts.Claimer.Reclaim(storeCtx, rec)
		if err != nil {
			return e.outage(ctx, req, StoreOutage{Stage: AtClaim, Err: err})
		}
		if claim == nil {
			return nil
		}
		e.count.hit.Inc()
		return e.execute(ctx, req, claim)

	case rec.Status == Completed:
		e.count.hit.Inc()
		e.count.replay.Inc()
		resp := e.parts.Replayer.Replay(req, rec)
		return &resp

	case rec.Status == Failed:
		e.count.hit.Inc()
		e.count.previousFailed.Inc()
		return failedBefore("")

	case rec.Stale:
		retired, err := e.parts.Claimer.Retire(storeCtx, rec)
		if err != nil {
			return e.outage(ctx, req, StoreOutage{Stage: AtRetire, Err: err})
		}
		if !retired {
			return nil
		}
		e.count.hit.Inc()
		e.count.stale.Inc()
		e.opts.Log.Warn("stale claim retired", "endpoint", e.route.Endpoint, "op", req.OperationID, "record", rec.ID)
		return failedBefore("stale_in_flight")
	}
	e.count.hit.Inc()
	e.count.inFlight.Inc()
	return inFlight()
}

// outage refuses the request or executes it without a claim, as the outage policy decides.
func (e *endpoint) outage(ctx context.Context, req *Request, o StoreOutage) *Response {
	e.count.storeUnavailable.Inc()
	if e.parts.Outage.Decide(req, o) == Refuse {
		e.log(req, "store unavailable at "+string(o.Stage)+", refused", o.Err)
		return unavailable("idempotency_store_unavailable")
	}
	e.log(req, "store unavailable at "+string(o.Stage)+", proceeding without deduplication", o.Err)
	return e.execute(ctx, req, nil)
}
