package invariant

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

const whyBacklog = "the service may still have been at work on the requests that timed out in the ramp; use --stop-at-gate, or a lower ramp_to"

// ExpectOverload says which phases are meant to send more than the service can serve.
func ExpectOverload(in *Input, ramps []Ramp) { in.ramps = ramps }

// backlog is the work that a ramp has left. A service does not know that a client has timed out, and retries queue up behind such requests.
type backlog struct {
	phases   map[string]idRange
	keys     map[*scope]bool // whose first attempts timed out
	lastSent int64           // of these attempts
}

// idRange holds the operations of a phase.
type idRange struct{ first, last int64 }

func (b *backlog) addOperation(ramps []Ramp, o *history.Operation) {
	if !slices.ContainsFunc(ramps, func(r Ramp) bool { return r.Phase == o.Phase }) {
		return
	}
	if b.phases == nil {
		b.phases, b.keys = map[string]idRange{}, map[*scope]bool{}
	}
	ids, known := b.phases[o.Phase]
	if !known {
		ids.first = o.ID
	}
	b.phases[o.Phase] = idRange{min(ids.first, o.ID), max(ids.last, o.ID)}
}

func (b *backlog) addAttempt(sc *scope, e *history.Attempt) {
	if e.N != 1 || e.Cause != history.CauseTimeout {
		return
	}
	for _, ids := range b.phases {
		if ids.first <= e.Op && e.Op <= ids.last {
			b.keys[sc] = true
			b.lastSent = max(b.lastSent, e.SentNS)
		}
	}
}

// backlogEnds is when the service was last seen to finish a key of the backlog, or 0. It is forever if no later request
// got through. One key alone has nothing to wait behind.
func (ix *index) backlogEnds() (end int64) {
	b := &ix.backlog
	if len(b.keys) < 2 {
		return 0
	}
	gotThrough := func(a *attempt) bool { return a.sent > b.lastSent && !a.open() }
	if !slices.ContainsFunc(ix.scopes, func(sc *scope) bool { return sc.find(gotThrough) != nil }) {
		return forever
	}
	for sc := range b.keys {
		for _, a := range sc.attempts() {
			if a.hasAnswer() && a.answer().Final() {
				end = max(end, a.done)
			}
		}
	}
	return end
}
