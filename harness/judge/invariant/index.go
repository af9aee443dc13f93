package invariant

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"net/http"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/pile"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// index is the run, arranged once for all invariants.
type index struct {
	finished bool // see ScheduleFacts.LikeRepetition

	contract  contract.Contract
	limits    Limits
	set       *evidence.Set
	effects   effectVerdict
	works     works
	controls  []effect.Window // see Input
	replays   *evidence.Replays
	ops       pile.Of[operation] // by id, without those on shelves
	shelved   pile.Of[int32]     // for the ids from 1 on: the place in shelves, from 1; 0 for an operation in ops
	shelves   []*shelf
	routes    map[string]*contract.Route // by scope
	answers   answerCache
	readings  readings
	bodies    bodyCache
	headers   headerTable
	calls     []*evidence.Call // that no request is known for
	refusals  map[uint64]bool  // bodies of refusals to keys that nobody has worked on
	passing   map[uint64]bool  // bodies of refusals that the contract does not explain: whether they are known to mean that the key is in progress
	completed map[uint64]bool  // those of them that were the last word on a request that had succeeded
	loses     func() bool      // see lostSimilarKey
	repeats   map[string]bool  // endpoints that answered a completed request with success again
	progress  []progress       // of the key that recovers judges
	slowest   time.Duration    // from the end of faults and traffic to the last final answer
	lives     []*scope         // the scopes, those divided that a stated loss explains; see splitAtCrash
	lost      []verdict.Lost   // acknowledged orders that a stated loss explains
	crash     crash
	backlog   backlog
	scopes    []*scope // in the plan's order, then those that only rows know
	named     map[name]*scope
	different map[name]*scope // of the second of two different requests under a key, by key and user
	windows   faultTimeline
	flags     []flag
	stalls    []stall
	restarts  []stall         // in which the retries have waited for Idemstorm to start a process
	erased    map[int64]int64 // when a user was erased
	expired   map[name]int    // how often a final record came to the end of its life, as notes say
	removed   map[name]bool   // a record in flight has gone during a fault, as notes say
	crashes   []verdict.Crash
	endNS     int64 // the last thing that happened
	healedNS  int64 // the last heal; 0 without a fault
	success   int64 // when the last request was sent that was answered with success; -1 without one
	driven    int64 // end of the last attempt that was not sent to settle a key

	processes   int    // how many were watched
	partial     string // why the history is not whole
	missing     string // why there is no evidence at all
	interrupted bool
	doubts      []string

	racesErasure bool // see RaceErasure
}

func newIndex(in Input) *index {
	ix := &index{
		finished: in.finished,
		passing:  map[uint64]bool{}, completed: map[uint64]bool{}, repeats: map[string]bool{},
		contract: in.Contract, routes: map[string]*contract.Route{}, answers: answerCache{contract: in.Contract}, limits: in.Limits, set: &in.Evidence,
		missing: in.Missing, success: -1, processes: in.Processes, crashes: in.Crashes,
		named: map[name]*scope{}, different: map[name]*scope{}, erased: map[int64]int64{}, expired: map[name]int{},
		racesErasure: in.racesErasure,
		removed:      map[name]bool{}, crash: crash{safe: -1, strike: -1},
	}
	ix.readings = readings{unsure: map[history.Ref]contract.Received{}, unclear: map[history.Ref]unclear{}, conflicts: map[uint64]result.Question{}}
	ix.controls = in.Controls
	for _, body := range in.Contract.Meanings.InProgress {
		ix.passing[ix.bodies.hash([]byte(body))] = true
	}
	ix.loses = sync.OnceValue(ix.lostSimilarKey)
	for i := range in.Contract.Routes {
		ix.routes[in.Contract.Routes[i].Scope()] = &in.Contract.Routes[i]
	}
	l := &ix.limits
	l.Recovery = cmp.Or(l.Recovery, 30*time.Second)
	l.Slack = cmp.Or(l.Slack, 250*time.Millisecond)
	l.CrossKeys = cmp.Or(l.CrossKeys, 2000)
	l.FailedKeys = cmp.Or(l.FailedKeys, failedKeys)
	l.CrossTime = cmp.Or(l.CrossTime, 200*time.Millisecond)

	ix.addOperations(in)
	ix.addEvents(in)
	if in.Rows != nil {
		*ix.set, ix.replays, ix.missing = in.Rows()
	} else {
		ix.replays = evidence.PackReplays(in.Evidence.Replays)
	}
	ix.addRows()
	ix.named = nil // the rules need the memory
	ix.doubtUnsureRefusals()
	ix.doubtUnclear()
	ix.doubtGuesses(in)
	ix.findCrash()
	ix.findSavedAnswers()
	ix.markExceptions()
	ix.splitAtCrash()
	ix.compareReplays()
	ix.effects = judgeEffects(ix.compareTraffic(in))
	ix.doubtLostEffects()
	return ix
}

func (ix *index) addOperations(in Input) {
	endpoints := map[string]string{}                        // by a route's id
	for _, r := range slices.Backward(in.Contract.Routes) { // of several with one id the first counts, as in Contract.Route
		endpoints[r.ID] = r.Scope()
	}
	for o, err := range in.Operations {
		if err != nil {
			ix.noteDamage(fmt.Sprintf("the plan could not be read whole: %v", err))
			break
		}
		n := name{key: o.Key, user: o.User, endpoint: endpoints[o.Route]}
		if n.endpoint == "" {
			n.endpoint = o.Method + " " + o.Path
		}
		if o.Key != "" {
			n.user = ix.owner(n.user)
		}
		if o.Variation != "" {
			varied := history.Scope(n.endpoint, o.Variation)
			n.endpoint, ix.routes[varied] = varied, ix.routes[n.endpoint]
		}
		op := operation{
			id: o.ID, request: maphash.String(seed, o.Request), once: o.Once, scope: ix.scopeOf(n),
			malformed: len(o.Keys) > 0 && o.Key == "", firstSent: forever,
		}
		if o.Spelling != "" {
			op.special = &operationExtra{o.Spelling, o.Differs, o.After}
		}
		if op.malformed {
			op.scope.edit().spelled = slices.Clone(o.Keys)
		}
		op.scope.varied = o.Variation != ""
		if o.Spelling == contract.DifferentRequest.Probe() {
			ix.different[name{key: n.key, user: n.user}] = op.scope
		}
		if op.scope.planned == 0 {
			op.scope.request = op.request
		}
		op.scope.rivals = op.scope.rivals || op.request != op.scope.request
		op.place = int32(op.scope.planned)
		op.scope.planned++
		ix.backlog.addOperation(in.ramps, &o)
		if !ix.shelve(&op, cmp.Or(in.looseOps, mostLooseOps)) {
			ix.ops.Add(op)
		}
	}
	ix.ops.Sort(func(a, b operation) int { return cmp.Compare(a.id, b.id) })

	// The operations of all scopes share one array, and so do their attempts.
	loose := ix.ops.Len()
	for _, sh := range ix.shelves {
		loose -= sh.scope.planned - sh.ids.Len()
	}
	ops, room := make([]*operation, loose), make([]attempt, loose+loose/4)
	for _, s := range ix.scopes {
		n := s.planned
		if s.shelf != nil {
			continue
		}
		most := n + n/4 // some operations are asked for again
		s.looseOps, s.loose = ops[:0:n], room[:0:most]
		ops, room = ops[n:], room[most:]
	}
	for i := range ix.ops.Len() { // only now: they do not move any more
		op := ix.ops.At(i)
		if op.scope.shelf == nil {
			op.place = int32(len(op.scope.looseOps))
		}
		op.scope.looseOps = append(op.scope.looseOps, op)
	}
}

// owner is the user that a key belongs to: one for all where users share keys.
func (ix *index) owner(user int64) int64 {
	if ix.contract.SharedKeys && user > 0 {
		return 1
	}
	return user
}

// scopeOf finds or makes the scope of a name. A request without a key has a scope of its own.
func (ix *index) scopeOf(n name) *scope {
	if s, ok := ix.named[n]; ok {
		return s
	}
	s := &scope{name: n, details: noDetails, route: ix.routes[n.endpoint], noKeys: ix.contract.NoKeys, noUsers: ix.contract.NoUsers}
	s.traced, s.number = ix.contract.Traced, effect.Owner(len(ix.scopes))
	ix.scopes = append(ix.scopes, s)
	if n.key != "" {
		ix.named[n] = s
	}
	return s
}

// operation finds an operation by id; nil for an unknown one.
func (ix *index) operation(id int64) *operation {
	if sh := ix.shelfOf(id); sh != nil {
		return sh.operation(id)
	}
	n := ix.ops.Len()
	if i := int(id) - 1; i >= 0 && i < n && ix.ops.At(i).id == id { // ids are dense, as a rule
		return ix.ops.At(i)
	}
	if i := sort.Search(n, func(i int) bool { return ix.ops.At(i).id >= id }); i < n && ix.ops.At(i).id == id {
		return ix.ops.At(i)
	}
	return nil
}

func (ix *index) addEvents(in Input) {
	unknown := 0
	var holds []history.Held
	for e, err := range in.Events {
		switch {
		case err != nil:
			ix.noteDamage(fmt.Sprintf("the history could not be read whole: %v", err))
		case e.Attempt != nil:
			if sh := ix.shelfOf(e.Attempt.Op); sh != nil {
				ix.addAttempt(&operation{id: e.Attempt.Op, scope: sh.scope}, e.Attempt)
			} else if op := ix.operation(e.Attempt.Op); op != nil {
				ix.addAttempt(op, e.Attempt)
			} else {
				unknown++
			}
		case e.Fault != nil:
			ix.windows.add(e.Fault)
			ix.endNS = max(ix.endNS, e.Fault.AtNS)
			if e.Fault.Phase == history.FaultHealed {
				ix.healedNS = max(ix.healedNS, e.Fault.AtNS)
			}
		case e.Note != nil:
			ix.addNote(e.Note)
		case e.Held != nil:
			holds = append(holds, *e.Held)
		}
	}
	for _, sh := range ix.shelves {
		sh.close()
	}
	for _, h := range holds {
		if op := ix.operation(h.Op); op != nil {
			op.scope.edit().holds = append(op.scope.holds, hold{h, op})
		}
	}
	if unknown > 0 {
		ix.noteDamage(fmt.Sprintf("%d attempts belong to no planned operation", unknown))
	}
	for _, s := range ix.scopes {
		sortBySent(s.loose)
	}
}

func sortBySent(attempts []attempt) {
	bySent := func(a, b attempt) int { return cmp.Compare(a.sent, b.sent) }
	if !slices.IsSortedFunc(attempts, bySent) {
		slices.SortStableFunc(attempts, bySent)
	}
}

func (ix *index) noteDamage(why string) {
	if ix.partial == "" {
		ix.partial = why
	}
	ix.doubts = append(ix.doubts, why)
}

func (ix *index) addAttempt(op *operation, e *history.Attempt) {
	ix.endNS = max(ix.endNS, e.DoneNS)
	if !e.Settle {
		ix.driven = max(ix.driven, e.DoneNS)
	}
	op.firstSent = min(op.firstSent, e.SentNS)
	sc := op.scope
	ix.backlog.addAttempt(sc, e)
	switch e.Outcome {
	case history.Unsent:
		sc.unsent++
		sc.add(attempt{op: op, sent: e.SentNS, out: unsent})
		sc.tried = max(sc.tried, e.DoneNS)
		return
	case history.Cut: // it takes no part in the key's life
		sc.add(attempt{
			op: op, n: uint16(e.N), sent: e.SentNS, done: e.DoneNS, out: cutShort, settle: e.Settle, bytes: int32(e.BytesSent),
		})
		sc.tried = max(sc.tried, e.DoneNS)
		return
	}
	a := attempt{
		op: op, n: uint16(e.N), replica: int16(e.Replica), received: int16(e.Status), sent: e.SentNS, whole: max(e.SentNS, e.LastByteNS), done: e.DoneNS,
		out: lost, settle: e.Settle, marked: e.Marked,
	}
	if e.Outcome == history.Returned {
		ix.readAnswer(&a, e)
	}
	if a.acked() {
		ix.success = max(ix.success, a.sent)
	}
	a.allowed = a.status/100 == 5 && ix.contract.AllowsFailure(e.Body)
	a.already = SaysAlreadyDone(ix.controls, sc.key, a.answer(), e)
	a.putOff = a.status == http.StatusServiceUnavailable && e.RetryAfter != ""
	if a.acked() {
		a.headers = ix.headers.add(e.Headers, len(ix.scopes))
	}
	if a.acked() || op.once || a.status/100 >= 4 {
		a.body = ix.bodies.hash(e.Body)
	}
	if op.once || op.special != nil {
		var fields struct{ Error string }
		_ = json.Unmarshal(e.Body, &fields) // a body of another form has none
		if sc.said == nil {
			sc.edit().said = map[history.Ref]errorText{}
		}
		sc.said[a.ref()] = errorText{code: fields.Error, text: contract.ErrorText(e.Body)}
	}
	sc.add(a)
}

// addRows adds every row to the scope that it names; rows without a key to the scope of their operation.
func (ix *index) addRows() {
	for i := range ix.set.Orders {
		o := &ix.set.Orders[i]
		s := ix.rowScope(o.Key, o.User, o.Endpoint, o.Operation)
		s.edit().orders = append(s.orders, o)
	}
	for i := range ix.set.Audits {
		a := &ix.set.Audits[i]
		s := ix.rowScope(a.Key, a.User, a.Endpoint, a.Operation)
		s.edit().audits = append(s.audits, a)
	}
	scopes := make([]*scope, ix.replays.Shared()) // rows that have their columns in common have one scope
	for i := range ix.replays.Len() {
		place, a := ix.replays.Common(i)
		if scopes[place] == nil || a.Key == "" {
			scopes[place] = ix.rowScope(a.Key, a.User, a.Endpoint, ix.replays.Operation(i))
		}
		scopes[place].edit().replays = append(scopes[place].replays, int32(i))
	}
	for i := range ix.set.Records {
		r := &ix.set.Records[i]
		s := ix.rowScope(r.Key, r.User, r.Endpoint, 0)
		s.edit().records = append(s.records, r)
	}
	charged := "" // the provider's ledger does not name endpoints
	if i := slices.IndexFunc(ix.contract.Routes, func(r contract.Route) bool { return r.Evidence.Charge }); i >= 0 {
		charged = ix.contract.Routes[i].Scope()
	}
	for i := range ix.set.Calls {
		c := &ix.set.Calls[i]
		if c.Key == "" && c.Operation == 0 {
			ix.calls = append(ix.calls, c)
			continue
		}
		s := ix.rowScope(c.Key, c.User, c.Endpoint, c.Operation)
		s.edit().calls = append(s.calls, c)
	}
	for i := range ix.set.Charges {
		c := &ix.set.Charges[i]
		s := ix.rowScope(c.Key, c.User, charged, c.Operation)
		if other := ix.different[name{key: s.key, user: s.user}]; other != nil && len(s.charges) > 0 && len(other.charges) == 0 && other.route != nil && other.route.Evidence.Charge {
			s = other // two requests under the key, which may both be executed
		}
		s.edit().charges = append(s.charges, c)
	}
}

// rowScope finds the scope of a row. User 0 of a row is a service call.
func (ix *index) rowScope(key string, user int64, endpoint string, op int64) *scope {
	if user == 0 {
		user = history.ServiceUser
	}
	if o := ix.operation(op); o != nil && (key == "" || o.scope.varied && o.scope.key == key) {
		return o.scope
	}
	n := name{key: key, user: ix.owner(user), endpoint: endpoint}
	if s, known := ix.named[n]; known {
		return s
	}
	// A UUID that was stored as it was spelled is still that key: the plan has it in lower case.
	n.key = strings.ToLower(key)
	return ix.scopeOf(n)
}
