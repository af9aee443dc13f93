package record

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
	"github.com/idemstorm/idemstorm/harness/internal/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// The limits of a recording. docs/guides/api.md states them.
const (
	MostRequests = 300       // that are kept
	mostBytes    = 512 << 20 // of their states together
	mostShapes   = 20        // of one route, whose changes are looked at
	mostHeard    = 100_000   // credentials that are remembered
	mostOthers   = 3         // see Kept.Others
	mostSteps    = 2000      // see Recording.Steps
	mostGETs     = 300       // whose changes are looked at
	triesOfShape = 3         // successes of one shape that change nothing, before it is taken to only read
)

const tooLarge = "its requests have more than 1 MiB"

// Kept is a request that has succeeded, and has changed something.
type Kept struct {
	Request
	Name    string // of its route; a further request of that route has a number after it
	Route   string
	State   *userdata.State // before it
	Changes []effect.Change
	Signer  webhook.Signer // zero unless it is shown to be signed
	Senders []http.Header  // the credentials that were used nearest to it, its own first
	Status  int            // of its answer

	Session   Session // how it got its credentials
	OwnServer bool    // it may have gone to a server that the command has started itself

	OnlySession bool // it has changed its session, and besides at most the time of a visit

	at      int // its place among the requests with credentials
	ordinal int // and among those of its route, from 1
	heard   *exchange

	others, losers []Request // later successes and refusals of its route
}

// Missed is a route of which no request was kept.
type Missed struct {
	Name, Why string
	Reads     bool // it may not exist, so the verdict does not need it
	Failed    bool // it was called, and refused
}

// Recording is what a source has sent.
type Recording struct {
	Kept    []*Kept
	Quiet   []*Kept // a success of each other route, GETs aside. It has shown no change, which may only be late
	Missed  []Missed
	Steps   []flow.Step // each success whose changes were looked at
	Heard   int         // requests of any kind
	Ended   error       // of the command; nil if it has succeeded
	Refused string      // names the servers of this machine from which the command was kept; "" for none
	Full    string      // the limit at which it has stopped keeping requests; "" for none

	Failed   bool     // a server has answered with 5xx
	Notes    []string // sentences about requests that belong to no route
	Settings Settings

	Crowded bool   // a click has written while another request was open
	Stale   string // the first saved click that no longer does what it did, and how; "" for none
}

// stores are those of a testbed.
type stores interface {
	// watch saves their state. changes then returns what has changed since; wait gives a late write its time.
	watch(ctx context.Context) (state *userdata.State, changes func(wait bool) []effect.Change, err error)
}

// recorder decides which requests are kept. One of them runs at a time.
type recorder struct {
	stores stores
	turns  *turns

	mu sync.Mutex // guards the following
	Recording
	names    Names
	routes   map[string]*route
	senders  []http.Header // of each request that has any
	sizes    store.StateSizes
	gets     int             // that were looked at
	ofGETs   map[string]bool // their marks together: all of them may renew a session, and one stands for the others
	sessions sessions
	ports    ports
	upkeep   upkeep
	unseen   int // writes that have passed without a turn
}

// route is what was heard of one route.
type route struct {
	shapes   map[string]int // how often each has succeeded
	marks    map[string]bool
	kept     int
	calls    int
	refusals []int // statuses, each once
	isGET    bool
	quiet    *Kept // see Recording
	last     *Kept // that was kept
	taken    takenBy
	Missed
}

func newRecorder(s stores, names Names) *recorder {
	return &recorder{
		stores: s, names: names, routes: map[string]*route{}, ofGETs: map[string]bool{}, turns: newTurns(), ports: ports{},
		upkeep: upkeep{ofVisitors: map[string]bool{}},
	}
}

var changing = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

func (r *recorder) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// begin implements relay.begin.
func (r *recorder) begin(ctx context.Context, req Request) (end func(answer)) {
	var heard *exchange
	learn := func(a answer) {
		r.upkeep.finder.Hear(req.Header, a.header)
		r.locked(func() {
			heard = r.sessions.note(r.names.of(req), req, a)
			r.names.learn(req, a)
			r.ports.note(req, a)
			r.Failed = r.Failed || a.status >= http.StatusInternalServerError
		})
	}
	of, wanted := r.note(req)
	if of == nil {
		return learn
	}
	clicked := cmp.Or(req.click, &click{})
	clicked.route = of.Name
	if !r.turns.await(ctx) {
		clicked.crowded = true
		r.locked(func() { r.noteUnseen(of, req) })
		return learn
	}
	var state *userdata.State
	var changes func(bool) []effect.Change
	var err error
	if wanted() {
		state, changes, err = r.stores.watch(context.WithoutCancel(ctx))
	}
	var ordinal, unseen int
	r.locked(func() {
		of.calls++
		ordinal, unseen = of.calls, r.unseen
	})
	r.turns.noteSent()
	return func(a answer) {
		r.turns.noteAnswered()
		defer r.turns.end()
		learn(a)
		switch {
		case err != nil:
			r.locked(func() { of.miss(err.Error(), false) })
		case !a.succeeded():
			r.locked(func() {
				of.refused(a.status)
				of.noteLoser(req)
			})
		case state != nil:
			changed := changes(false)
			if len(r.upkeep.work(changed)) == 0 && !of.isGET || len(clicked.lacks(workOf(changed))) > 0 {
				changed = slices.Concat(changed, changes(true))
			}
			clicked.changes = slices.Clone(changed)
			k := &Kept{Request: req, Route: of.Name, State: state, Changes: changed, Status: a.status, ordinal: ordinal, heard: heard}
			r.locked(func() {
				k.at = len(r.senders) - 1
				if of.isGET && r.upkeep.isAll(k, a) {
					k.Changes = nil
				}
				clicked.work, k.OnlySession = workOf(k.Changes), r.upkeep.onlySession(k.Changes)
				k.Changes = r.upkeep.work(k.Changes)
				if of.taken.hidesRetry() { // it may be kept, and is a rival all the same
					of.noteOther(req)
				}
				r.keep(of, k)
				clicked.kept, clicked.crowded = k.Name, r.unseen > unseen
				clicked.mainWork = mainWorkOf(k.Changes)
				r.noteStep(k)
				of.noteOther(req)
			})
		default:
			r.locked(func() { of.noteOther(req) })
		}
	}
}

// noteUnseen takes a request that has passed without a turn. That of a command may be a call to its own mock.
func (r *recorder) noteUnseen(of *route, req Request) {
	of.miss("it was only called while another request was open", req.click == nil && (of.Why == "" || of.Reads))
	if req.writes() {
		r.unseen++
	}
}

// note returns the route of a request that may change something; nil for any other. wanted says whether it may be kept.
func (r *recorder) note(req Request) (of *route, wanted func() bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Heard++; len(req.credentials()) > 0 && len(r.senders) < mostHeard {
		r.senders = append(r.senders, req.credentials())
	}
	isGET := req.Method == http.MethodGet
	if !req.writes() && (!isGET || r.gets > mostGETs) || req.click != nil && req.click.passes {
		return nil, nil
	}
	name := r.names.of(req)
	if r.routes[name] == nil {
		r.routes[name] = &route{shapes: map[string]int{}, marks: map[string]bool{}, isGET: isGET, Missed: Missed{Name: name}}
	}
	if of = r.routes[name]; isGET { // few of them change something, so one success decides
		of.marks = r.ofGETs
		if len(of.shapes) > 0 && (req.click == nil || of.calls >= triesOfShape) { // a link may lead to the log-in first
			return nil, nil
		}
		if r.gets++; r.gets > mostGETs {
			r.Missed = append(r.Missed, Missed{Name: "further GETs", Why: fmt.Sprintf("only the first %d are looked at", mostGETs), Reads: true})
			return nil, nil
		}
	}
	return of, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		tries, known := of.shapes[req.shape()]
		switch {
		case len(req.Body) > largestBody:
			of.miss(tooLarge, false)
		case r.Full != "":
			of.miss(r.Full, false)
		case req.click != nil: // a form may come back with its errors any number of times
			return true
		default:
			return tries < triesOfShape && (known || len(of.shapes) < mostShapes)
		}
		return false
	}
}

func (of *route) miss(why string, reads bool) { of.Why, of.Reads = why, reads }

func (of *route) refused(status int) {
	if !slices.Contains(of.refusals, status) {
		of.refusals = append(of.refusals, status)
	}
	if unknown := status == http.StatusNotFound || status == http.StatusMethodNotAllowed; len(of.shapes) == 0 && (of.Why == "" || !unknown) {
		of.miss("no request succeeded; one was "+contract.Answered(status), unknown)
		of.Failed = true
	}
}

// keep keeps a success if it has changed a table or a column that the other requests of its route have not, names
// another action, or is the first to leave enough for a retry.
func (r *recorder) keep(of *route, k *Kept) {
	if of.shapes[k.shape()]++; len(k.Changes) == 0 {
		if of.quiet == nil || k.Status == http.StatusAccepted {
			of.quiet = k
		}
		return
	}
	marks, moves := append(marksOf(k.Changes), k.actionMarks()...), movesOf(k.Changes)
	if !slices.Concat(of.taken, moves).hidesRetry() {
		of.shapes[k.shape()] = triesOfShape
	}
	isNew := of.taken.lacks(moves) || slices.ContainsFunc(marks, func(m string) bool { return !of.marks[m] })
	if !isNew || !r.hasRoom(of, k) {
		return
	}
	of.taken = append(of.taken, moves...)
	for _, m := range marks {
		of.marks[m] = true
	}
	if k.Name, of.kept = of.Name, of.kept+1; of.kept > 1 {
		k.Name += fmt.Sprintf(" #%d", of.kept)
	}
	r.Kept, of.last = append(r.Kept, k), k
}

// hasRoom counts a request towards the limits.
func (r *recorder) hasRoom(of *route, k *Kept) bool {
	k.State.AddTo(&r.sizes)
	switch {
	case len(r.Kept)+len(r.Quiet) == MostRequests:
		r.Full = fmt.Sprintf("the recording has reached its limit of %d requests; record a part of the tests", MostRequests)
	case r.sizes.Bytes > mostBytes:
		r.Full = fmt.Sprintf("the recording has reached its limit of %d MiB of data; start it with less", mostBytes>>20)
	}
	if r.Full != "" {
		of.miss(r.Full, false)
	}
	return r.Full == ""
}

// marksOf names the tables that got rows, the columns that were updated, and all its tables together: a request that
// writes fewer of them takes other statements too. What expires counts only by itself.
func marksOf(changes []effect.Change) (marks []string) {
	lasts := slices.ContainsFunc(changes, func(c effect.Change) bool { return !c.Expires })
	tables := map[string]bool{}
	for _, c := range changes {
		switch {
		case c.Expires && lasts:
			continue
		case c.Old == nil || c.New == nil || c.Store.HoldsKeys():
			marks = append(marks, fmt.Sprint(c.TableName(), c.New == nil))
		default:
			for _, column := range delta.ChangedColumns(c.Old, c.New) {
				marks = append(marks, c.TableName()+"."+column)
			}
		}
		tables[c.TableName()] = true
	}
	return append(marks, strings.Join(slices.Sorted(maps.Keys(tables)), " "))
}

// result adds the routes without a request.
func (r *recorder) result() Recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		if of := r.routes[name]; of.kept == 0 && of.quiet != nil && !of.isGET && r.hasRoom(of, of.quiet) {
			of.quiet.Name, of.kept, r.Quiet = name, 1, append(r.Quiet, of.quiet)
		}
	}
	out := r.Recording
	out.Notes = r.upkeep.notes()
	for _, k := range slices.Concat(out.Kept, out.Quiet) {
		k.Senders = r.sendersNear(k)
		k.Session = r.sessions.of(k.heard, r.changesStores)
	}
	for _, name := range r.names.Documented {
		if of := r.routes[name]; of == nil {
			out.Missed = append(out.Missed, Missed{Name: name, Why: "it was never called"})
		} else if len(of.shapes) == 0 {
			of.Reads = false // it exists
		}
	}
	var strays []*route
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		of := r.routes[name]
		if of.kept > 0 || of.isGET {
			continue
		}
		switch {
		case r.meantBy(of) == "":
			out.Missed = append(out.Missed, of.Missed)
		case !of.Reads:
			strays = append(strays, of)
		}
	}
	out.Notes = append(out.Notes, r.explainStrays(strays)...)
	return out
}

func (r *recorder) changesStores(route string) bool {
	return slices.ContainsFunc(r.Kept, func(k *Kept) bool { return k.Route == route })
}

// sendersNear lists the users that may exist in the state of a request. A test may use one only after that request.
func (r *recorder) sendersNear(k *Kept) (near []http.Header) {
	const mostSenders, farthest = 8, 200
	add := func(h http.Header) {
		same := func(known http.Header) bool { return maps.EqualFunc(known, h, slices.Equal) }
		if len(h) > 0 && len(near) < mostSenders && !slices.ContainsFunc(near, same) {
			near = append(near, h)
		}
	}
	add(k.credentials())
	for distance := range farthest {
		for _, at := range []int{k.at - distance, k.at + distance} {
			if at >= 0 && at < len(r.senders) {
				add(r.senders[at])
			}
		}
	}
	return near
}
