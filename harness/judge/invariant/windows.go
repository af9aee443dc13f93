package invariant

import (
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// window is one fault's time. [began, healing] lies wholly inside it, and all of it inside [struck, healed].
type window struct {
	id       int
	struck   int64
	began    int64
	healing  int64
	healed   int64
	total    bool
	store    bool // strikes the path to the key store
	database bool // strikes the handlers' path
	records  bool // changes stored keys, and strikes no path
	jobs     bool // strikes workers, whose jobs may come again much later
	unfelt   bool // it healed without having struck anything
	replica  int  // the only replica whose requests it strikes; 0: those of all
	name     string
}

func (w window) kills() bool { return strings.HasPrefix(w.name, "replica-kill") }

// flag is a switch of the server, with its value from a moment on.
type flag struct {
	at   int64
	name string
	on   bool
}

// Switches that notes of kind "flag" may name. The note of a change is written when the change has taken effect on every replica.
const (
	flagMiddleware = "idempotency_middleware"
	flagGate       = "new_orders_disabled"
)

// faultTimeline lists the faults of a run, by the moment of their first event.
type faultTimeline []window

// add takes in an event of a fault.
func (ws *faultTimeline) add(f *history.Fault) {
	i := slices.IndexFunc(*ws, func(w window) bool { return w.id == f.ID })
	if i < 0 {
		i = len(*ws)
		*ws = append(*ws, window{
			id: f.ID, name: f.Name + " on " + f.On, struck: f.AtNS, began: forever, healing: forever, healed: forever, total: f.Total, replica: f.Replica,
			store: slices.Contains(f.Affects, history.PartStore), database: slices.Contains(f.Affects, history.PartDatabase),
			records: slices.Equal(f.Affects, []history.Part{history.PartRecords}), jobs: slices.Contains(f.Affects, history.PartJobs),
		})
	}
	w := &(*ws)[i]
	w.struck = min(w.struck, f.AtNS)
	switch f.Phase {
	case history.FaultBegan:
		w.began = f.AtNS
	case history.FaultHealing:
		w.healing = min(w.healing, f.AtNS)
	case history.FaultHealed:
		w.healing, w.healed, w.unfelt = min(w.healing, f.AtNS), f.AtNS, f.Hits == 0
	}
}

// affectedRequest says whether a request to a replica, under way during [sent, done], may have felt the fault.
func (w *window) affectedRequest(replica int, sent, done int64) bool {
	return done >= w.struck && sent <= w.healed && (w.replica == 0 || w.replica == replica)
}

// overlaps says whether [from, to] touches the fault's time, with a margin on both sides.
func (w *window) overlaps(from, to, margin int64) bool {
	return to >= w.struck-margin && (w.healed == forever || from <= w.healed+margin)
}

func (ix *index) addNote(n *history.Note) {
	ix.endNS = max(ix.endNS, n.AtNS)
	switch n.Kind {
	case history.NoteInterrupted:
		ix.interrupted = true
	case history.NoteFlag:
		ix.flags = append(ix.flags, flag{at: n.AtNS, name: n.Flag, on: n.Value})
	case history.NoteCommitsSafe:
		ix.crash.safe = n.AtNS
	case history.NoteCommitsStruck:
		ix.crash.strike = n.AtNS
	case history.NoteExpired:
		if n.Key != "" {
			ix.expired[name{key: n.Key, user: n.User, endpoint: n.Endpoint}]++
		}
	case history.NoteRemoved:
		ix.removed[name{key: n.Key, user: n.User, endpoint: n.Endpoint}] = true
	case history.NoteLate:
		if n.TookNS > 0 {
			ix.stalls = append(ix.stalls, stall{n.AtNS - n.TookNS, n.AtNS})
		}
	case history.NoteRestarted:
		ix.restarts = append(ix.restarts, stall{n.AtNS - n.TookNS, n.AtNS})
	case history.NoteErased:
		if n.User != 0 {
			ix.erased[n.User] = n.AtNS
		}
	}
}

// margin is how long before its first and after its last event a fault may be felt: requests already under way, and pools
// that hold broken connections.
func (ix *index) margin() int64 {
	return int64(max(ix.contract.Deadline, time.Second))
}

// markExceptions says for every scope which exceptions of the contract may apply to it.
func (ix *index) markExceptions() {
	for _, s := range ix.scopes {
		if len(s.attempts()) == 0 {
			continue
		}
		s.lives = 1 + ix.expired[s.name]
		s.expiring = s.lives > 1 || s.route != nil && s.route.TTL > 0 && ix.endNS-s.attempts()[0].sent >= int64(s.route.TTL)
		_, s.erased = ix.erased[s.user]
		for i := range ix.windows {
			w := &ix.windows[i]
			if s.find(func(a *attempt) bool { return w.affectedRequest(int(a.replica), a.sent, a.done) }) != nil {
				s.edit().faults = append(s.faults, w.id)
				if w.kills() {
					s.kills = append(s.kills, w)
				}
			}
		}
		// A busy machine, whose store answers past the deadline, is an outage that no fault planned. The server counts it, and goes on without dedup.
		s.outage = s.hasTier(contract.TierOpen) && ix.set.Counters[evidence.CounterName("idempotency_store_unavailable_total", s.endpoint)] > 0
		for i := range s.attempts() {
			ix.markAttempt(s, &s.attempts()[i])
		}
	}
}

func (ix *index) markAttempt(s *scope, a *attempt) {
	a.unsafe, a.safe = ix.crash.mayLose(a), ix.crash.known() && a.done < ix.crash.safe
	if a.unsafe {
		s.unsafe++
	}
	slow := ix.slow(a)
	s.disturbed = s.disturbed || slow
	s.outage = s.outage || (slow && ix.set.Counters == nil) // without counters, nothing says that the store was in time
	m := ix.margin()
	until := a.done
	if a.open() {
		until += m // the server may go on for a while
	}
	for i := range ix.windows {
		if w := &ix.windows[i]; w.overlaps(a.sent, until, m) {
			s.disturbed = s.disturbed || w.store || w.database
			s.outage = s.outage || w.store || w.database && ix.contract.TiersByWork && s.hasTier(contract.TierOpen) // a service may keep its keys there
		}
	}
	s.off = s.off || ix.flagPossible(flagMiddleware, false, a.sent, until)
}

// waits is how many times a request may wait, one after another, before its deadline: for a connection, for a lock, for the commit. A service gives
// each a part of the time.
const waits = 4

// slow says whether an attempt, once it was sent whole, took so long that the server's own time limits may have ended a part of it, such as marking its record
// failed.
func (ix *index) slow(a *attempt) bool {
	return ix.contract.Deadline > 0 && a.done-a.whole >= int64(ix.contract.Deadline)/waits
}

// flagPossible says whether the switch may have had the value at any moment of [from, to], with a margin for its taking effect.
func (ix *index) flagPossible(name string, value bool, from, to int64) bool {
	m := ix.margin()
	had := name == flagMiddleware // before the first note: the middleware on, the gate open
	since := int64(0)
	for _, f := range ix.flags {
		if f.name != name {
			continue
		}
		if had == value && from <= f.at+m && to >= since-m {
			return true
		}
		had, since = f.on, f.at
	}
	return had == value && to >= since-m
}

// outageOver finds the total outage of the key store that [a.sent, a.done] lies wholly inside of; nil if there is none.
func (ix *index) outageOver(a *attempt) *window {
	for i := range ix.windows {
		w := &ix.windows[i]
		if w.isOutage() && w.spans(a) {
			return w
		}
	}
	return nil
}

// outagesOver lists the total outages of the key store that one of the attempts, from sending to end, lies wholly inside of.
func (ix *index) outagesOver(attempts ...*attempt) (faults []int) {
	for i := range ix.windows {
		if w := &ix.windows[i]; w.isOutage() && slices.ContainsFunc(attempts, w.spans) {
			faults = append(faults, w.id)
		}
	}
	return faults
}

func (w *window) isOutage() bool { return w.total && w.store }

func (w *window) spans(a *attempt) bool { return a.sent >= w.began && a.done <= w.healing }

// hasTier says whether the route uses the key store at the given tier.
func (s *scope) hasTier(tier contract.Tier) bool { return s.route != nil && s.route.Tier == tier }
