package loadgen

import (
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// sameRequest is what the duplicates of an operation have in common.
type sameRequest struct {
	user                int64
	route, key, request string
}

// isFinal reports whether a client stops after an attempt. Some services refuse a completed key with a status that
// may also mean "in progress". That answer is final once a duplicate has succeeded.
func (d *driver) isFinal(op *history.Operation, a *history.Attempt, meaning contract.Answer) bool {
	if a.Outcome != history.Returned {
		return false
	}
	if !meaning.Final() {
		return d.Contract.RefusesCompleted(meaning, a.Status) && d.isCompleted(op)
	}
	savesTime := (d.Contract.Meanings.ClaimsMayExpire || d.Settle.Lasting[op.Route] != 0) && op.ID < mostRemembered
	if contract.Success(a.Status) && (d.Contract.MayRefuseCompleted() || savesTime) {
		d.completed.Store(requestOf(op), true)
	}
	return true
}

// mostRemembered bounds the memory for successes that only shorten the time for settling.
const mostRemembered = 10_000

func requestOf(op *history.Operation) sameRequest {
	return sameRequest{op.User, op.Route, op.Key, op.Request}
}

func (d *driver) isCompleted(op *history.Operation) bool {
	_, completed := d.completed.Load(requestOf(op))
	return completed
}
