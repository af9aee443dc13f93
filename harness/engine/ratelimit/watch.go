package ratelimit

import (
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
)

// Limit describes a rate limit or a quota for which a request has waited in vain.
type Limit struct {
	Served    int  // requests that its process had let in
	InProcess bool // a new process may take requests again
	Inherited bool // earlier stages had used that process
	Rewinds   bool // each operation begins with the same data already
	OfSetup   bool // it has refused a setup request

	byItself bool // the server has refused without asking a store
}

// Watch tells a stage of the limits that have stopped its runners. The zero value is ready, and safe for concurrent
// use. A nil watch has met no limit.
type Watch struct {
	// Spent is told, in a sentence, of a quota that refuses no request. It may be nil.
	Spent func(why string)

	served throttle.Counts // during the stage
	met    sync.Map        // Limit by *Limiter
}

// Met returns one of those limits.
func (w *Watch) Met() (_ Limit, met bool) {
	if w != nil {
		for _, limit := range w.met.Range {
			return limit.(Limit), true
		}
	}
	return Limit{}, false
}

func (w *Watch) of(l *Limiter) (limit Limit, met bool) {
	if w != nil {
		stored, _ := w.met.Load(l)
		limit, met = stored.(Limit)
	}
	return limit, met
}
