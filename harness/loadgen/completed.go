package loadgen

import (
	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/history"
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
	if !d.Contract.MayRefuseCompleted() {
		return meaning.Final()
	}
	request := sameRequest{op.User, op.Route, op.Key, op.Request}
	if meaning.Final() {
		if contract.Success(a.Status) {
			d.completed.Store(request, true)
		}
		return true
	}
	_, completed := d.completed.Load(request)
	return completed && d.Contract.RefusesCompleted(meaning, a.Status)
}
