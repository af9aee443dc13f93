package record

import (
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
	"github.com/idemstorm/idemstorm/harness/internal/judge/replay"
	"github.com/idemstorm/idemstorm/harness/internal/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// The limits of a recording. docs/reference/limits.md states them.
const (
	MostRequests     = 300       // that are kept
	mostBytes        = 512 << 20 // of their states together
	mostShapes       = 1000      // of one route, whose changes are looked at
	earlyShapes      = 20        // of one route, that get time for a late write
	mostLooksAtShape = 10        // successes. Later ones are taken to do the same
	mostVariants     = 20        // kept requests of one route that have the same intent
	mostHeard        = 100_000   // credentials that are remembered
	mostOthers       = 3         // see Kept.Others
	mostSteps        = 2000      // see Recording.Steps
	mostGETs         = 300       // whose changes are looked at
	mostLookups      = 200       // statements of one request whose values are read
	triesOfShape     = 3         // successes of one shape that change nothing, before it is taken to only read
)

const tooLarge = "its requests have more than 16 MiB, or more than 1 MiB beside their files; send a smaller one"

// Kept is a request that has succeeded, and has changed something.
type Kept struct {
	Request
	Name     string // of its operation, such as POST /graphql refund
	Route    string
	State    *userdata.State // before it
	Changes  []effect.Change
	Signer   webhook.Signer // zero unless it is shown to be signed
	Senders  []http.Header  // the credentials that were used nearest to it, its own first
	Status   int            // of its answer
	Redirect string         // a pattern for the page to which that leads, such as /orders/*; "" for none

	Session   Session      // how it got its credentials
	OwnServer bool         // it may have gone to a server that the command has started itself
	Sight     replay.Sight // of the data of that server

	// StartCalls are the kinds of calls that the process had made before any request wrote, and that this one has not made.
	StartCalls []string

	Shrunk      bool // it has small files in place of its uploads
	OnlySession bool // it has changed its session, and besides at most the time of a visit

	// MayBeIgnored says that it has shown no change, unlike other types at its route. Webhooks ignore most types.
	MayBeIgnored bool

	Former     []string // its names in earlier releases, such as POST /graphql #2
	Equal      int      // further successes that have done the same
	EqualNames []string // of those that have another intent or route

	form    string   // its shape
	data    []string // the words by which the service has asked for rows, such as a user's name; a set
	literal string   // its route with those words, such as POST /profiles/soh/follow; "" if its path has none
	did     behaviour
	trace   trace
	folded  bool        // it stands for a request that earlier releases have tested apart; see keepFormerName
	visited [][2]string // the rows of which it has only moved a time to the present, each with its table
	traits  traits
	varying []string // the fields in which the requests differ that it stands for; a set
	untyped string   // its name by its work, if the type of its event has replaced that
	sparing *Kept    // the same operation, which leaves enough for a retry; nil for none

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

const neverCalled = "it was never called"

// HasSucceeded reports whether only a limit of the recording has left the route out.
func (m Missed) HasSucceeded() bool { return !m.Failed && !m.Reads && m.Why != neverCalled }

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
	// statements returns what the servers have sent since watch.
	statements() statements
}

// recorder decides which requests are kept. One of them runs at a time.
type recorder struct {
	stores stores
	turns  *turns
	since  func(wait bool) []effect.Change // reads on after the latest look; nil for none. A turn guards it

	mu sync.Mutex // guards the following
	Recording
	names      Names
	routes     map[string]*route
	senders    []http.Header // of each request that has any
	sizes      store.StateSizes
	gets       int             // that were looked at
	ofGETs     map[string]bool // their marks together: all of them may renew a session, and one stands for the others
	sessions   sessions
	ports      ports
	upkeep     upkeep
	firstWords firstWords
	persisted  persistedQueries
	unseen     int // writes that have passed without a turn
}

// route is what was heard of one route.
type route struct {
	shapes    map[string]int // how often each has succeeded
	marks     map[string]bool
	looks     map[string]int    // at the changes of each shape
	asked     map[string]*asked // by intent
	kept      []*Kept
	numbered  int // requests with a name of earlier releases
	calls     int
	refusals  []int           // statuses, each once
	refusedAt *userdata.State // before its latest refusal; nil if that is not known
	hasData   bool            // a request has shown that its name has data, and has moved to another route
	isGET     bool
	quiet     *Kept // see Recording
	taken     takenBy
	Missed
}

func newRecorder(s stores, names Names) *recorder {
	return &recorder{
		stores: s, names: names, routes: map[string]*route{}, ofGETs: map[string]bool{}, turns: newTurns(), ports: ports{},
		upkeep: upkeep{ofVisitors: map[string]bool{}}, persisted: newPersistedQueries(),
	}
}

var changing = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

func (r *recorder) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// note returns the route of a request that may change something; nil for any other.
func (r *recorder) note(req Request) (of *route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Heard++; len(req.credentials()) > 0 && len(r.senders) < mostHeard {
		r.senders = append(r.senders, req.credentials())
	}
	isGET := req.Method == http.MethodGet
	if !req.writes() && (!isGET || r.gets > mostGETs) || req.click != nil && req.click.passes || req.onlyKeepsSocket() {
		return nil
	}
	of = r.routeNamed(r.names.of(req), isGET)
	if isGET { // few of them change something, so one success decides
		if len(of.shapes) > 0 && (req.click == nil || of.calls >= triesOfShape) { // a link may lead to the log-in first
			return nil
		}
		if r.gets++; r.gets > mostGETs {
			r.Missed = append(r.Missed, Missed{Name: "further GETs", Why: fmt.Sprintf("only the first %d are looked at", mostGETs), Reads: true})
			return nil
		}
	}
	return of
}

func (r *recorder) routeNamed(name string, isGET bool) *route {
	if r.routes[name] == nil {
		r.routes[name] = &route{
			shapes: map[string]int{}, looks: map[string]int{}, marks: map[string]bool{}, asked: map[string]*asked{},
			isGET: isGET, Missed: Missed{Name: name},
		}
	}
	if isGET {
		r.routes[name].marks = r.ofGETs
	}
	return r.routes[name]
}

// isAmongFirst reports whether a call is one of the first of its shape and its route. Each click counts as that.
func (c *call) isAmongFirst() bool {
	tries, known := c.of.shapes[c.form]
	return c.click != nil || tries < triesOfShape && (known || len(c.of.shapes) < earlyShapes)
}

// wants reports whether the changes of a request are looked at.
func (r *recorder) wants(c *call) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, known := c.of.shapes[c.form]
	isClick := c.click != nil // a form may come back with its errors any number of times
	c.isEarly = c.isAmongFirst()
	switch {
	case c.isTooLarge():
		c.unseen = tooLarge
	case r.Full != "":
		c.unseen = r.Full
	case !isClick && !known && len(c.of.shapes) >= mostShapes:
		c.unseen = fmt.Sprintf("only %d different requests of a route are looked at; record a part of the tests", mostShapes)
	}
	return c.unseen == "" && (isClick || c.of.looks[c.form] < mostLooksAtShape)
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
	r.persisted.noteRefusals()
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		of := r.routes[name]
		if len(of.kept) == 0 && of.quiet != nil && !of.isGET && r.hasRoom(of, of.quiet) {
			of.quiet.Former = []string{name}
			of.quiet.noteLiteral()
			of.kept, r.Quiet = []*Kept{of.quiet}, append(r.Quiet, of.quiet)
			of.quiet.Name = withLabel(name, of.quiet.did.procedure)
			if len(of.asked) > 1 { // as accountFor names the others
				of.quiet.Name = withLabel(name, of.quiet.did.String())
			}
		} else if len(of.kept) > 0 {
			nameOperations(of.kept)
		}
		if len(of.kept) > 0 && !of.isGET {
			r.accountFor(of)
		}
	}
	out := r.Recording
	out.Notes = r.upkeep.notes()
	for _, k := range slices.Concat(out.Kept, out.Quiet) {
		if k.untyped != "" {
			k.Former = append(k.Former, k.untyped)
		}
		k.Senders = r.sendersNear(k)
		k.Session = r.sessions.of(k.heard, r.changesStores)
	}
	for _, name := range r.names.Documented {
		if of := r.routes[name]; of == nil {
			out.Missed = append(out.Missed, Missed{Name: name, Why: neverCalled})
		} else if len(of.shapes) == 0 {
			of.Reads = false // it exists
		}
	}
	var strays []*route
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		of := r.routes[name]
		if len(of.kept) > 0 || of.isGET || r.belongsElsewhere(of) {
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
