package record

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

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
