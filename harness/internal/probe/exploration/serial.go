package exploration

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/request"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/probe/compete"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// KeyUse says which idempotency keys requests have that run together.
type KeyUse string

// The ways to use keys.
const (
	DifferentKeys KeyUse = "different"
	SameKey       KeyUse = "same"
	NoKeys        KeyUse = "none"
)

// KeyUses are all ways to use keys. The first is the default.
var KeyUses = []KeyUse{DifferentKeys, SameKey, NoKeys}

const (
	serialRuns  = 2 // of each order; what differs between them is generated
	idsEach     = 8 // a schedule takes at most this many ids from one source
	secondLooks = 2 // before a schedule is accused, all orders run again: what is generated may change slowly, such as a date
)

// requestGroup is a set of requests that run together. Each schedule begins with the same rows, and is judged by how the requests end one after the other.
type requestGroup struct {
	x         *Exploration
	endpoints []*target.Endpoint // one for each request
	of        []target.Target    // has the key and the signature of each
	names     []string
	seeds     []string          // what {{unique}}, {{number}} and {{choice}} follow from, for each request
	saved     map[string]string // by setup requests
	keys      []string          // of the current schedule, for each request
	changed   bool              // a schedule has begun, and the rows were not put back yet
	charges   map[string]bool   // ids of the provider's charges so far
	created   map[string]int    // by a key in a store of keys, how many warm-ups have created it
	undone    []store.RowChange // at the last end
	captured  []effect.Change   // the same, for the other stores
	orders    serial.Orders
	mostSent  map[string]int // of each call and message, in a serial order
	events    bool           // the requests are webhooks, which come in any order
	warm      bool           // the warm-ups are over
	leftWork  *atomic.Bool   // the main request has succeeded since the jobs last ran

	trial  compete.Trial   // that is being played; zero outside the stage compete
	edited compete.Changes // by the edits of a race. Its findings begin from these rows

	raced       bool     // the serial orders belong to an earlier race
	racedInJobs []string // the totals that races of jobs have compared
	limitKnown  bool     // an earlier race has reached a limit, or has said that it found none
	chance
}

// validateTogether checks the requests that run together.
func (o ExploreOptions) validateTogether() error {
	t := o.Target
	if len(o.Together) < 2 || len(o.Together) > 4 {
		return fmt.Errorf("%d requests together: name between 2 and 4 endpoints", len(o.Together))
	}
	for _, name := range o.Together {
		if _, found := t.Endpoint(name); !found {
			var names []string
			for _, e := range t.AllEndpoints() {
				names = append(names, e.Name())
			}
			return fmt.Errorf("%s: endpoints: there is no %q; there are: %s", t.File(), name, strings.Join(names, ", "))
		}
	}
	switch {
	case !slices.Contains(KeyUses, o.Keys):
		return fmt.Errorf("keys %q: write %s, %s or %s", o.Keys, KeyUses[0], KeyUses[1], KeyUses[2])
	case o.Keys == NoKeys && t.Key.In == target.KeyInPath:
		return fmt.Errorf("%s: key.in: the path has the key, so that no request can be sent without one", t.File())
	}
	return nil
}

// openTogether takes control of the proxies and prepares the requests.
func (x *Exploration) openTogether(ctx context.Context) error {
	x.judge, x.opening = &explore.Judge{}, nil
	if _, err := service.ReadAlwaysAtStart(ctx, x.bed.EvidenceDSN(), x.bed.Target); err != nil {
		return err
	}
	if !x.bed.Target.HasSchema() && !x.resumes() { // the service may create its tables at the first request
		if err := x.askOnce(ctx); err != nil {
			return err
		}
	}
	if err := x.pins.TakeOver(ctx); err != nil { // only now, since that request may work only once
		return err
	}
	if err := x.openStage(ctx); err != nil {
		return err
	}
	if err := x.prepareGroup(ctx, x.partiesNamed(x.opts.Together)); err != nil {
		return err
	}
	if x.opts.rivals != nil {
		return x.combination.followJobs(ctx)
	}
	if _, err := x.combination.fresh(ctx); err != nil {
		return err
	}
	return x.listen(ctx, func() { x.combination.send(ctx, 0) })
}

// SetEndpoints explores other endpoints from now on than those with which the exploration was opened. There must be as many.
func (x *Exploration) SetEndpoints(ctx context.Context, endpoints []string, keys KeyUse) error {
	o := x.opts
	o.Together, o.Keys = endpoints, cmp.Or(keys, DifferentKeys)
	if err := o.validateTogether(); err != nil {
		return err
	}
	x.opts = o
	return x.prepareGroup(ctx, x.partiesNamed(endpoints))
}

// party is one of the requests that run together.
type party struct {
	name     string
	of       target.Target
	endpoint *target.Endpoint
}

func (x *Exploration) partiesNamed(endpoints []string) (parties []party) {
	for _, name := range endpoints {
		endpoint, _ := x.bed.Target.Endpoint(name) // validateTogether has found it
		if name = endpoint.Name(); len(x.bed.Target.AllEndpoints()) == 1 || x.opts.rivals != nil {
			name = "request"
		}
		parties = append(parties, party{name, x.bed.Target, endpoint})
	}
	return parties
}

// prepareGroup prepares requests to endpoints that run together: what they need exists, and the servers know their statements.
func (x *Exploration) prepareGroup(ctx context.Context, parties []party) (err error) {
	if before := x.combination; before != nil && before.changed {
		if _, err := before.end(ctx, nil); err != nil {
			return err
		}
	}
	if err := x.pins.Unpin(ctx); err != nil {
		return err
	}
	c := &requestGroup{x: x, charges: map[string]bool{}, created: map[string]int{}, leftWork: new(atomic.Bool)}
	c.mostSent = map[string]int{}
	user := x.bed.Accounts.Users[0].ID
	sender := target.Sender{Key: x.bed.Target.Key.NewKey(), User: user}
	if err := x.bed.SetUp(ctx, []target.Sender{sender}, nil, nil); err != nil {
		return err
	}
	c.saved = x.bed.Saved(sender)
	for _, p := range parties {
		c.endpoints, c.of = append(c.endpoints, p.endpoint), append(c.of, p.of)
	}
	for i, endpoint := range c.endpoints {
		name := parties[i].name
		same, nth := 0, 0
		for n, other := range c.endpoints {
			if other == endpoint {
				same++
				if n <= i {
					nth++
				}
			}
		}
		if same > 1 {
			name = fmt.Sprintf("%s %d", name, nth)
		}
		c.names = append(c.names, name)
		// Where setup names something by {{unique}}, all requests mean that.
		if c.seeds = append(c.seeds, sender.Key); i > 0 && x.opts.Keys != SameKey && !x.bed.Target.SetupUsesUnique() {
			c.seeds[i] = x.bed.Target.Key.NewKey()
		}
	}
	if len(x.bed.Target.Setup) > 0 && x.ops.Traits().DeclaresWork {
		if _, err := x.ops.End(ctx, operation.Together, c.sentSoFar()); err != nil {
			return err
		}
	}
	c.compareDeliveries(ctx)
	if err := x.pins.Pin(ctx); err != nil {
		return err
	}
	x.noteUncomparedKeys()
	x.record(entry{Testbed: x.testbed, Group: c.names})
	x.combination, x.endpoint = c, c.endpoints[0]
	x.keeper.Broke() // these requests have opened no connection yet
	return x.keeper.Ready(ctx)
}

// warmUp lets the servers open their connections, and prepare their statements.
func (c *requestGroup) warmUp(ctx context.Context) error {
	for range c.warmUps() {
		if _, err := c.fresh(ctx); err != nil {
			return err
		}
		for request := range c.names {
			c.send(ctx, request)
		}
	}
	if _, err := c.end(ctx, nil); err != nil {
		return err
	}
	c.warm, c.x.warmedPairs = true, true
	return nil
}

// warmUps is how often warmUp sends the requests. In a store of keys, the second time shows which names are generated.
func (c *requestGroup) warmUps() int {
	holdsKeys := func(n *store.Named) bool { return n.Driver.Keys }
	switch x := c.x; {
	case !x.isShort(), !x.warmedPairs && (!x.lease.Used || x.lease.Unsettled):
		return warmUps
	case slices.ContainsFunc(x.bed.Attached().All(), holdsKeys):
		return 2
	case x.resumes():
		return 0
	}
	return 1
}

// send sends a request of the current schedule.
func (c *requestGroup) send(ctx context.Context, request int) explore.Play {
	x, e, t := c.x, c.endpoints[request], c.of[request]
	user := x.bed.Accounts.Users[c.userOf(request)]
	key := c.keys[request]
	if x.opts.Keys == NoKeys {
		key = ""
	}
	r, headers := c.render(request, key)
	t.Webhook.Sign(headers, []byte(r.Body), time.Now())
	client := x.client(request)
	play := client.Play(client.Send(ctx, explore.Case{Key: c.keys[request], User: user.ID}, explore.Request{
		Method: e.Method, Path: r.Path, Body: r.Body, Meaning: e.Name(), Sign: func(h http.Header, _ explore.Case) { maps.Copy(h, headers) },
	}))
	if e == c.endpoints[0] && contract.Success(play.Answer.Status) {
		c.leftWork.Store(true)
	}
	return play
}

// render returns the n-th request with the values of the trial.
func (c *requestGroup) render(n int, key string) (request.Request, http.Header) {
	user := c.x.bed.Accounts.Users[c.userOf(n)]
	filled, headers := c.of[n].Sent(c.endpoints[n], target.Usual, key, c.values(n), c.x.headers(user.ID))
	r := request.Request{Path: filled.Path, ContentType: headers.Get("Content-Type"), Body: string(filled.Body)}
	return c.variationOf(n).In(c.trial.Amount.In(r)), headers
}

func (c *requestGroup) variationOf(request int) compete.Variation {
	if request == 0 {
		return compete.Variation{}
	}
	return c.trial.Vary
}

func (c *requestGroup) userOf(request int) int { return c.variationOf(request).User }

// values are what the placeholders of a request stand for. All requests use the same position.
func (c *requestGroup) values(request int) target.Values {
	// Rivals ask for equal amounts, so that a limit which is near for one of them admits either.
	v := target.Values{Seed: c.seeds[request], Saved: c.saved, Alike: c.x.opts.rivals != nil && !c.x.inTurn}
	if c.trial.Duplicate {
		v.Seed = c.seeds[0]
	}
	if len(c.keys) > 0 {
		v.Key = c.keys[request]
	}
	if positions := c.x.bed.Accounts.Users[0].Positions; len(positions) > 0 {
		v.Position = strconv.FormatInt(positions[0], 10)
	}
	return v
}

// fresh puts the rows back and makes new keys.
func (c *requestGroup) fresh(ctx context.Context) (explore.Case, error) {
	err := c.makeReady(ctx)
	if err != nil {
		return explore.Case{}, err
	}
	return c.begin(ctx)
}

// makeReady ends the open schedule, and warms new processes up.
func (c *requestGroup) makeReady(ctx context.Context) (err error) {
	if c.changed {
		_, err = c.end(ctx, nil)
	}
	if err == nil {
		err = c.renewLimits(ctx)
	}
	if err == nil {
		err = c.x.keeper.Ready(ctx)
	}
	return err
}

func (c *requestGroup) begin(ctx context.Context) (explore.Case, error) {
	err := c.x.ops.Begin(ctx, operation.Together, c.newKeys)
	if err == nil {
		err = c.applyEdits(ctx)
	}
	if err != nil {
		return explore.Case{}, err
	}
	return explore.Case{Key: c.keys[0], User: c.x.bed.Accounts.Users[0].ID}, nil
}

// newKeys prepares a schedule.
func (c *requestGroup) newKeys(context.Context) error {
	c.changed, c.keys = true, nil
	for request := range c.names {
		c.keys = append(c.keys, c.newKey(request))
	}
	return nil
}

func (c *requestGroup) newKey(request int) string {
	switch t := c.x.bed.Target; {
	case request > 0 && (c.x.opts.Keys == SameKey || c.trial.Duplicate):
		return c.keys[0]
	case t.Key.In == target.KeyInNone && t.SetupUsesUnique(): // setup has named the operation
		return c.seeds[request]
	}
	return c.of[request].Key.NewKey()
}

// scenario runs the requests together.
func (c *requestGroup) scenario() explore.Scenario {
	s := explore.Scenario{Name: fmt.Sprintf("%s: %s", c.x.bed.Target.Name, strings.Join(c.names, " and ")), Fresh: c.fresh, Judge: c.judge}
	for request, name := range c.names {
		s.Actors = append(s.Actors, explore.Actor{Name: name, Class: c.class(request), Act: func(ctx context.Context, _ explore.Case) explore.Play {
			return c.send(ctx, request)
		}})
	}
	return s
}

// class is equal for requests that differ in their keys only.
func (c *requestGroup) class(request int) string {
	v := c.values(request)
	v.Key = "any"
	r := c.endpoints[request].Render(target.Usual, v)
	class := c.endpoints[request].Method + " " + r.Path + " " + string(r.Body)
	if varied := c.variationOf(request); varied != (compete.Variation{}) {
		class += " with another " + varied.Name()
	}
	return class
}

// ExplorePairs explores every pair of the target's endpoints, each also with itself. The exploration was opened for two requests. begin is called before
// each pair.
func (x *Exploration) ExplorePairs(ctx context.Context, o explore.Options, begin func(endpoints []string)) (out schedule.Pairs, err error) {
	out.Name = x.bed.Target.Name + ": every pair of endpoints"
	all := x.bed.Target.AllEndpoints()
	out.NotRun = len(all) * (len(all) + 1) / 2
	for i, first := range all {
		for _, second := range all[i:] {
			pair := schedule.Pair{Endpoints: []string{first.Name(), second.Name()}}
			begin(pair.Endpoints)
			if err = x.SetEndpoints(ctx, pair.Endpoints, x.opts.Keys); err == nil {
				pair.Result, err = x.Explore(ctx, o)
			}
			if err != nil {
				out.Rank()
				return out, fmt.Errorf("%s: %w", strings.Join(pair.Endpoints, " and "), err)
			}
			out.Pairs, out.NotRun = append(out.Pairs, pair), out.NotRun-1
		}
	}
	out.Rank()
	return out, nil
}

// isBusy reports whether the contract reads an answer as "try again".
func isBusy(p explore.Play) bool {
	return p.Answer.Class == string(contract.AnswerInFlight) || p.Answer.Class == string(contract.AnswerTryAgain)
}
