package workload

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Shape is one kind of traffic.
type Shape struct {
	Name   string
	Does   string // one sentence for people
	Open   bool   // it can be sent in an open loop too
	Groups bool   // its duplicates are released at one instant

	build   func(*builder)
	follows bool // its keys are those of an earlier phase
	manners bool // a phase may state manners for it
}

// Shapes are all shapes that a phase may name.
var Shapes = []Shape{raceShape, againShape, stormShape, spellingsShape, trafficShape, malformedShape, rivalsShape, situationsShape, draftShape, heldShape, stalledShape, turnsShape}

func findShape(name string) (Shape, bool) {
	i := slices.IndexFunc(Shapes, func(s Shape) bool { return s.Name == name })
	if i < 0 {
		return Shape{}, false
	}
	return Shapes[i], true
}

// builder makes the operations of one phase. Shapes call its methods in a fixed order, so that a plan can be repeated.
type builder struct {
	phasePlan
	earlier   iter.Seq[history.Operation] // of the phase that this one follows
	contract  contract.Contract
	target    *target.Target
	salt      target.KeyBytes
	saved     target.Saved
	needs     func(target.Sender)
	accounts  []target.Account
	rnd       *rand.Rand // seeded by the phase too, so that one phase does not change the numbers of another
	endpoints []weighted

	id, group int64
	user      int64  // sends the next requests; 0 draws one for each
	serial    int64  // requests made so far, for their identity
	malformed string // the malformed key that was sent last
	yield     func(history.Operation) bool
	stopped   bool // yield wants no more
	err       error
}

type weighted struct {
	*target.Endpoint
	weight int
}

func (p *Plan) builder(i int) *builder {
	ph := p.phases[i]
	// Another version in the text changes all plans.
	const version = "idemstorm plan 2 "
	seed := binary.BigEndian.AppendUint64([]byte(version), p.in.Seed)
	seed = binary.BigEndian.AppendUint64(seed, uint64(i))
	return &builder{
		phasePlan: ph, contract: p.in.Contract, target: &p.in.Target, salt: p.in.Salt, saved: p.in.Saved, needs: p.in.needs, accounts: p.in.Accounts, id: ph.first, group: ph.group,
		rnd: rand.New(rand.NewChaCha8(sha256.Sum256(append(seed, ph.Name...)))),
		earlier: func(yield func(history.Operation) bool) {
			for n := range p.phases {
				if p.phases[n].Name == ph.Of {
					p.Phase(n)(yield)
				}
			}
		},
	}
}

// run makes all operations, until yield returns false.
func (b *builder) run(yield func(history.Operation) bool) error {
	b.yield = yield
	for _, name := range slices.Sorted(maps.Keys(b.Mix)) {
		e, found := b.target.Endpoint(name)
		if !found {
			var names []string
			for _, known := range b.target.AllEndpoints() {
				names = append(names, known.Name())
			}
			return fmt.Errorf("mix.%s: the target has no such endpoint; it has %s", name, strings.Join(names, ", "))
		}
		if b.Mix[name] > 0 {
			b.endpoints = append(b.endpoints, weighted{e, b.Mix[name]})
		}
	}
	shape, _ := findShape(b.Shape)
	shape.build(b)
	return b.err
}

// send puts the key into o, gives o its id and passes it on. It returns the id; 0 if the request has no place for such a key, and so cannot be sent.
func (b *builder) send(o history.Operation) int64 {
	if e, _ := b.target.Endpoint(o.Route); !e.NoKey {
		placed := false
		if o.Path, o.Body, placed = b.target.Key.Place(o.Path, o.Body, o.Keys); !placed {
			return 0
		}
	}
	b.id++
	o.ID, o.Replica = b.id, cmp.Or(o.Replica, b.Replica)
	if b.Service {
		o.User = history.ServiceUser
	}
	if !b.stopped {
		b.stopped = !b.yield(o)
	}
	return o.ID
}

// done reports whether no more operations are needed.
func (b *builder) done() bool { return b.stopped || b.err != nil }

// nextGroup is a new number for operations released at one instant.
func (b *builder) nextGroup() int64 {
	b.group++
	return b.group
}

// key makes a key.
func (b *builder) key() string {
	var k target.KeyBytes
	binary.BigEndian.PutUint64(k[:8], b.rnd.Uint64())
	binary.BigEndian.PutUint64(k[8:], b.rnd.Uint64())
	for i := range k {
		k[i] ^= b.salt[i]
	}
	return b.target.Key.Of(k)
}

// fresh makes an operation of the mix under a new key. refused asks for an action that must be refused, if the mix has one.
func (b *builder) fresh(refused bool) history.Operation {
	kind := target.Usual
	if refused && slices.ContainsFunc(b.endpoints, func(w weighted) bool { return w.Has(target.Refused) }) {
		kind = target.Refused
	}
	return b.request(b.choose(kind), kind)
}

// request makes an operation of an endpoint under a new key.
func (b *builder) request(e *target.Endpoint, kind target.Kind) history.Operation {
	key := b.key()
	o := b.withoutKey(e, kind, key)
	o.Keys, o.Key = []string{b.target.Key.HeaderValue(key)}, key
	return o
}

// withoutKey makes an operation without a key. seed decides its generated values.
func (b *builder) withoutKey(e *target.Endpoint, kind target.Kind, seed string) history.Operation {
	b.serial++
	o := history.Operation{
		Phase: b.Name, Route: e.Name(), User: b.accounts[b.rnd.IntN(len(b.accounts))].ID, Method: e.Method,
		Request: b.Name + "/" + e.Name() + "#" + strconv.FormatInt(b.serial, 10), DeadlineNS: int64(b.Deadline), Retry: b.Retry,
	}
	if b.user != 0 {
		o.User = b.user
	}
	id := ""
	if e.UsesPosition() && len(b.positions) > 0 {
		o.User, id = b.positions[0].user, strconv.FormatInt(b.positions[0].id, 10)
		b.positions = b.positions[1:]
	}
	v := b.values(e, seed, o.User, id)
	r := e.Render(kind, v)
	o.Path, o.Body, o.Token, o.Headers = r.Path, b.ended(r.Body), r.Token, b.headers(e, o.User, v)
	return o
}

// withOtherRequest returns o with a request of another kind under the same key.
func (b *builder) withOtherRequest(o history.Operation, kind target.Kind) history.Operation {
	e, _ := b.target.Endpoint(o.Route)
	r := e.Render(kind, b.values(e, o.Key, o.User, ""))
	o.Body, o.Token = b.ended(r.Body), r.Token
	if !e.UsesPosition() {
		o.Path = r.Path
	}
	if kind == target.Other {
		o.Request += "/other"
	}
	return o
}

// as returns o as another user sends it: under the same key, with what setup requests have saved for that user.
func (b *builder) as(user int64, o history.Operation) history.Operation {
	o.User = user
	if len(b.target.Setup) > 0 {
		e, _ := b.target.Endpoint(o.Route)
		return b.filled(o, b.values(e, o.Key, user, ""))
	}
	return o
}

// withNewValues returns o with other generated values, under the same key.
func (b *builder) withNewValues(o history.Operation) history.Operation {
	e, _ := b.target.Endpoint(o.Route)
	if e.UsesPosition() {
		return o
	}
	v := b.values(e, o.Key, o.User, "")
	v.Seed = b.key()
	return b.filled(o, v)
}

// filled returns o with other values in its placeholders.
func (b *builder) filled(o history.Operation, v target.Values) history.Operation {
	e, _ := b.target.Endpoint(o.Route)
	r := e.Render(target.Usual, v)
	o.Path, o.Body, o.Token, o.Headers = r.Path, b.ended(r.Body), r.Token, b.headers(e, o.User, v)
	return o
}

// values are the values for a request under a key.
func (b *builder) values(e *target.Endpoint, key string, user int64, position string) target.Values {
	sender := e.Sender(key, user)
	if b.needs != nil {
		b.needs(sender)
	}
	saved, known := b.saved[sender]
	if b.saved != nil && !known && b.err == nil {
		b.err = fmt.Errorf("setup: no request was sent for the key %s of user %d", key, user)
	}
	return target.Values{Key: key, Position: position, Saved: saved}
}

// headers are the headers of one request that have placeholders.
func (b *builder) headers(e *target.Endpoint, user int64, v target.Values) map[string]string {
	if !b.target.HasHeaderPlaceholder() {
		return nil
	}
	i := slices.IndexFunc(b.accounts, func(a target.Account) bool { return a.ID == user })
	return e.FilledHeaders(b.accounts[i].Headers, v)
}

// choose draws an endpoint by weight from those that have all these kinds of requests. It leaves out endpoints that use up positions if none is left.
func (b *builder) choose(kinds ...target.Kind) *target.Endpoint {
	var can []weighted
	total := 0
	for _, w := range b.endpoints {
		has := !slices.ContainsFunc(kinds, func(k target.Kind) bool { return !w.Has(k) })
		if has && (!w.UsesPosition() || len(b.positions) > 0) {
			can = append(can, w)
			total += w.weight
		}
	}
	if total == 0 {
		if b.err == nil {
			b.err = fmt.Errorf("mix: the fixture's positions are used up; raise fixture.positions or add a route that needs none")
		}
		return b.endpoints[0].Endpoint // the plan fails
	}
	n := b.rnd.IntN(total)
	for _, w := range can {
		if n -= w.weight; n < 0 {
			return w.Endpoint
		}
	}
	panic("unreachable: the weights sum up to total")
}
