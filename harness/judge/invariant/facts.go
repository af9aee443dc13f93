package invariant

import (
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// forever is the end of what is not known to have ended.
const forever = math.MaxInt64

// operation is what the invariants need of a planned operation.
type operation struct {
	id        int64
	scope     *scope
	request   uint64 // equal within a scope: the same request, whatever its spelling
	special   *operationExtra
	firstSent int64 // forever while it has no attempt
	place     int32 // among the scope's operations
	once      bool  // it shows how a situation is treated, and is asked once
	malformed bool
}

// operationExtra is what only some operations have; nil for most.
type operationExtra struct {
	spelling string // how the request is written
	differs  string // what is different after the operation after, as a clause
	after    int64  // an operation that ended before this one was sent
}

// spellingName is how the request is written, "" for the usual way.
func (op *operation) spellingName() string {
	if op.special == nil {
		return ""
	}
	return op.special.spelling
}

// attempt is what the invariants need of a sent request. Times are nanoseconds since the run's zero; [sent, done] is closed. A long run has
// millions: its size is most of what a check holds for a key without a shelf.
type attempt struct {
	op       *operation
	sent     int64
	whole    int64 // when the last byte was sent: before that the server has no request
	done     int64
	body     uint64 // see bodyHash; only of successes and errors, and of operations that are asked once
	headers  uint32 // of successes: their place in index.headers
	bytes    int32  // of a cut request: how much was sent
	status   int16  // see contract.Reading
	received int16  // the status that the service sent, for messages
	n        uint16
	replica  int16
	means    meaning
	out      outcome
	marked   bool // as a replay
	settle   bool
	safe     bool // it was answered before the time of a stated loss
	proven   bool // it was answered in the time of a stated loss, and what it did is there
	allowed  bool // a 5xx that the contract allows without a fault
	putOff   bool // a 503 with Retry-After
	already  bool // a final refusal that the controls got after a whole execution
	unsafe   bool // it was answered in the time of a stated loss: what it did may be gone
}

// errorText is what an error answer says of itself.
type errorText struct {
	code string // the JSON member "error", which contracts name
	text string // for people
}

// meaning is a contract.Answer in one byte: its place in meanings.
type meaning uint8

var meanings = [...]contract.Answer{
	contract.AnswerUnknown, contract.AnswerFresh, contract.AnswerReplay, contract.AnswerMismatch, contract.AnswerInFlight,
	contract.AnswerPreviousFailed, contract.AnswerStale, contract.AnswerMalformed, contract.AnswerStoreDown, contract.AnswerGated, contract.AnswerRejected, contract.AnswerFailed, contract.AnswerDone, contract.AnswerRefused,
	contract.AnswerTryAgain, contract.AnswerUnclear,
}

// meaningOf is AnswerUnknown for an answer that is not listed, as in the contract.
func meaningOf(a contract.Answer) meaning { return meaning(max(0, slices.Index(meanings[:], a))) }

// answer is what the contract calls the attempt's answer.
func (a *attempt) answer() contract.Answer { return meanings[a.means] }

// outcome is a history.Outcome in one byte: its place in outcomes.
type outcome uint8

const (
	returned outcome = iota
	lost
	unsent
	cutShort
)

var outcomes = [...]history.Outcome{returned: history.Returned, lost: history.Lost, unsent: history.Unsent, cutShort: history.Cut}

// errorText is what an error answer says of itself. It is known of operations that probe a situation.
func (a *attempt) errorText() errorText { return a.op.scope.said[a.ref()] }

func (a *attempt) ref() history.Ref { return history.Ref{Op: a.op.id, N: int(a.n)} }

// reread gives an answer another meaning.
func (a *attempt) reread(out outcome, means contract.Answer, status int16) {
	a.op.scope.keep()
	a.out, a.means, a.status = out, meaningOf(means), status
}

// hasAnswer says whether the client saw an answer.
func (a *attempt) hasAnswer() bool { return a.out == returned }

// acked says whether the client was told that the action is done.
func (a *attempt) acked() bool {
	return a.answer() == contract.AnswerFresh || a.answer() == contract.AnswerReplay || a.answer() == contract.AnswerDone
}

// recordSeen says whether the answer follows from a record that was there.
func (a *attempt) recordSeen() bool {
	switch a.answer() {
	case contract.AnswerReplay, contract.AnswerMismatch, contract.AnswerInFlight, contract.AnswerPreviousFailed, contract.AnswerStale:
		return true
	}
	return false
}

// open says whether the attempt may take effect after its end: the client does not know what the server still does.
func (a *attempt) open() bool {
	switch {
	case a.out == lost, a.answer() == contract.AnswerFailed, a.answer() == contract.AnswerStoreDown, a.answer() == contract.AnswerTryAgain:
		return true
	}
	return a.hasAnswer() && a.answer() == contract.AnswerUnknown
}

// name is a key's scope.
type name struct {
	key      string
	user     int64
	endpoint string
}

// scope is everything about one key of one user on one endpoint. Operations without a valid key have one scope each, with an
// empty key, so that every attempt belongs to exactly one scope.
type scope struct {
	name
	*details
	route    *contract.Route // nil for an endpoint that the contract does not know
	looseOps []*operation    // see ops
	loose    []attempt       // see attempts
	shelf    *shelf          // nil for most
	whole    *scope          // of a half; nil for a whole one
	request  uint64          // of its first operation
	planned  int             // how many operations the plan has of it
	unsent   int
	tried    int64        // when the last request ended that was not sent, or not whole
	unsafe   int          // how many of its attempts are unsafe
	lives    int          // how often its record may have begun anew: once, and once more for each expiry that is noted
	number   effect.Owner // its place in index.scopes
	form     effect.Form

	kept      bool // see keep
	rivals    bool // see hasOtherRequests
	varied    bool // its requests differ from others to their endpoint: a server may keep their keys apart or not
	noKeys    bool // see contract.Contract
	noUsers   bool
	traced    bool
	disturbed bool // overlapped a fault of any kind, with a margin, or was slow
	outage    bool // overlapped a fault that may have struck the key store, or the server counted it as out
	off       bool // overlapped a time when the middleware was switched off
	expiring  bool // lasted longer than its records live: a key may then run again
	erased    bool // its user was erased during the run
	gone      bool // half of a divided scope: its rows were lost with the old database
}

// details are what most keys of a large run lack. Those share noDetails, so change them only through edit.
type details struct {
	spelled []string // header lines of a malformed key only
	said    map[history.Ref]errorText
	cut     []attempt // requests that were sent in part: no part of the key's life
	holds   []hold
	faults  []int     // ids of those that its attempts may have felt
	kills   []*window // those of them that kill a server
	orders  []*evidence.Order
	audits  []*evidence.Audit // business rows
	replays []int32           // places in index.replays
	records []*evidence.Record
	charges []*evidence.Charge
	calls   []*evidence.Call // to other services
}

var noDetails = new(details)

func (s *scope) edit() *details {
	if s.details == noDetails {
		s.details = new(details)
	}
	return s.details
}

// mustExecuteOnce says whether the contract promises at most one execution for this scope, whatever happened. It does for a key of a user, on a
// route that replays. Service calls are a documented limit (section 2), routes with PII answers execute again (section 3).
func (s *scope) mustExecuteOnce() bool {
	return s.key != "" && s.user > 0 && s.route != nil && s.route.Replays
}

// failedOpen says whether requests may have gone on without a claim: tier 2 does while the key store is out (section 6.7).
func (s *scope) failedOpen() bool { return s.outage && !s.hasTier(contract.TierClosed) }

// rulesApply says whether the contract's rules for one record apply without exception: the record's whole life lies inside the run.
func (s *scope) rulesApply() bool {
	return s.mustExecuteOnce() && !s.varied && !s.failedOpen() && !s.off && !s.expiring && !s.erased
}

// mayClaim says whether the attempt may have taken the key.
func (a *attempt) mayClaim() bool {
	return a.open() || a.answer() == contract.AnswerFresh || a.answer() == contract.AnswerDone || a.answer() == contract.AnswerRejected
}

// find is the first attempt for which match is true; nil if there is none.
func (s *scope) find(match func(*attempt) bool) *attempt {
	for i := range s.attempts() {
		if a := &s.attempts()[i]; match(a) {
			return a
		}
	}
	return nil
}

// firstOf is the first attempt of an operation; nil if there is none.
func (s *scope) firstOf(op *operation) *attempt {
	return s.find(func(a *attempt) bool { return a.op == op })
}

// firstClaim is the first attempt that may have taken the key; nil if there is none.
func (s *scope) firstClaim() *attempt { return s.find((*attempt).mayClaim) }

// any is the first attempt with one of the answers; nil if there is none.
func (s *scope) any(answers ...contract.Answer) *attempt {
	return s.find(func(a *attempt) bool { return a.hasAnswer() && slices.Contains(answers, a.answer()) })
}

// count says how many attempts got the answer.
func (s *scope) count(answer contract.Answer) (n int) {
	for i := range s.attempts() {
		if s.attempts()[i].hasAnswer() && s.attempts()[i].answer() == answer {
			n++
		}
	}
	return n
}
