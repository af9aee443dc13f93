package workload

import (
	"bytes"
	"maps"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// situationsShape uses keys (for each situation), clients. It creates every situation that the contract makes a promise for, as far as the target
// file has the requests for it.
var situationsShape = Shape{
	Name: "situations",
	Does: "each situation of a target's contract by itself, under keys of its own",
	build: func(b *builder) {
		client := 0
		for _, s := range contract.Situations {
			_, unstated := b.contract.Unstated[s.Invariant()]
			for range b.Keys {
				if probe, can := probes[s]; can && !unstated && !b.done() {
					probe(b, client%b.Clients)
					client++
				}
			}
		}
	},
}

// probes create one situation each, under one key.
var probes = map[contract.Situation]func(b *builder, client int){
	contract.FirstUse: func(b *builder, client int) { b.probe(b.fresh(false), contract.FirstUse, client) },
	contract.Repeated: func(b *builder, client int) {
		o := b.fresh(false)
		o.After = b.first(o, contract.Repeated, client)
		for range 2 { // two replays show which headers have a value of their own in each answer
			b.probe(o, contract.Repeated, client)
		}
	},
	contract.OtherRequest: func(b *builder, client int) {
		b.requestPair(contract.OtherRequest, client, target.Usual, target.Other)
		b.oneField(client)
	},
	contract.AfterRefusal: func(b *builder, client int) {
		b.requestPair(contract.AfterRefusal, client, target.Refused, target.Refused)
	},
	contract.AfterFailure: func(b *builder, client int) {
		b.requestPair(contract.AfterFailure, client, target.Failing, target.Failing)
	},
	contract.SameInFlight: func(b *builder, client int) {
		b.atOnce(contract.SameInFlight, client, target.Slow, target.Slow, target.Slow)
	},
	contract.OtherInFlight: func(b *builder, client int) {
		for range 2 { // it shows nothing if the other request arrives first
			b.atOnce(contract.OtherInFlight, client, target.Slow, target.Slow, target.Slow, target.Other)
		}
	},
	contract.KeyMissing: func(b *builder, client int) { b.probe(b.keyless(), contract.KeyMissing, client) },
	contract.KeyMalformed: func(b *builder, client int) {
		key := b.key()
		value := b.target.Key.MalformedValue(key)
		if value == b.malformed { // a server that accepts it would answer as for a repeated request
			return
		}
		b.malformed = value
		o := b.withoutKey(b.choose(), target.Usual, key)
		o.Keys = []string{value}
		b.probe(o, contract.KeyMalformed, client)
	},
	contract.OtherUser: func(b *builder, client int) {
		o := b.as(b.accounts[0].ID, b.fresh(false))
		other := b.as(b.accounts[1].ID, o)
		if b.contract.Promise(contract.OtherUser).Does == contract.Executes {
			same := other
			other = b.withNewValues(other) // the first user may have taken the last of something, such as a seat
			if same.Path != other.Path || !bytes.Equal(same.Body, other.Body) {
				b.sameFromOtherUser(client)
			}
		}
		other.After = b.first(o, contract.OtherUser, client)
		o.After = b.probe(other, contract.OtherUser, client)
		o.Differs = "the first user sends the key again"
		b.probe(o, contract.Repeated, client)
	},
	contract.SimilarKey: func(b *builder, client int) {
		for _, pair := range b.allSimilarKeys() {
			e := b.choose(target.Usual)
			first := b.withKey(e, pair.keys[0])
			b.user = first.User
			o := b.withKey(e, pair.keys[1])
			b.user = 0
			o.User, o.After, o.Differs = first.User, b.first(first, contract.SimilarKey, client), pair.differs
			b.probe(o, contract.SimilarKey, client)
		}
	},
	contract.Corrected: func(b *builder, client int) {
		refused := b.request(b.choose(target.Refused), target.Refused)
		o := b.withOtherRequest(refused, target.Usual)
		refused.Request += "/refused"
		o.After = b.first(refused, contract.Corrected, client)
		b.probe(o, contract.Corrected, client)
	},
	contract.DifferentRequest: func(b *builder, client int) {
		e := b.choose(target.Usual)
		for _, other := range e.OtherRequests {
			o := b.request(e, target.Usual)
			o.After = b.first(o, contract.DifferentRequest, client)
			var r target.FilledRequest
			o.Method, r = e.RenderOther(other, b.values(e, o.Key, o.User, ""))
			o.Path, o.Body, o.Variation = r.Path, r.Body, other.Difference()
			o.Request += " with " + o.Variation
			o.Differs = "only " + o.Variation + " is different"
			o.Headers = maps.Clone(o.Headers)
			for name, value := range other.Headers {
				if o.Headers == nil {
					o.Headers = map[string]string{}
				}
				o.Headers[http.CanonicalHeaderKey(name)] = value
			}
			b.probe(o, contract.DifferentRequest, client)
		}
		all := b.target.AllEndpoints()
		for i := range all {
			other := &all[i]
			if other.Name() == e.Name() || other.NoKey || other.NoReplay || other.UsesPosition() {
				continue
			}
			first := b.request(e, target.Usual)
			o := b.withoutKey(other, target.Usual, first.Key)
			o.Keys, o.Key, o.Differs = first.Keys, first.Key, "the endpoint is another"
			o = b.as(first.User, o)
			o.After = b.first(first, contract.DifferentRequest, client)
			b.probe(o, contract.DifferentRequest, client)
		}
	},
	contract.Respelled: func(b *builder, client int) {
		o := b.fresh(false)
		if e, _ := b.target.Endpoint(o.Route); !e.HasObjectBody() {
			return
		}
		o.After = b.first(o, contract.Respelled, client)
		for _, other := range spellingVariants(string(o.Body)) {
			o.Body, o.Differs = []byte(other.body), other.differs
			b.probe(o, contract.Respelled, client)
		}
	},
}

// sameFromOtherUser lets two users send one request under one key. If keys leak between users, only an equal request
// gets the first user's answer: another one is refused as a mismatch.
func (b *builder) sameFromOtherUser(client int) {
	o := b.as(b.accounts[0].ID, b.fresh(false))
	other := b.as(b.accounts[1].ID, o)
	other.After, other.Differs = b.first(o, contract.OtherUser, client), "only the user is different"
	b.probe(other, contract.OtherUser, client)
}

// has says whether an endpoint of the mix has a request of each kind.
func (b *builder) has(kinds ...target.Kind) bool {
	return slices.ContainsFunc(b.endpoints, func(w weighted) bool {
		return !slices.ContainsFunc(kinds, func(k target.Kind) bool { return !w.Has(k) })
	})
}

// probe sends an operation whose answer shows how the server treats the situation.
func (b *builder) probe(o history.Operation, s contract.Situation, client int) int64 {
	o.Client, o.Once, o.Spelling = client, true, s.Probe()
	return b.send(o)
}

// first sends a request that creates a situation.
func (b *builder) first(o history.Operation, s contract.Situation, client int) int64 {
	o.Client, o.Once, o.Spelling = client, true, s.First()
	return b.send(o)
}

// requestPair sends a request and, after its answer, another one under the same key.
func (b *builder) requestPair(s contract.Situation, client int, kind, again target.Kind) {
	o := b.request(b.choose(kind, again), kind)
	after := b.first(o, s, client)
	if again != kind {
		o = b.withOtherRequest(o, again)
	}
	o.After = after
	b.probe(o, s, client)
}

// atOnce sends requests under one key at one instant: the first one to arrive is in flight when the others do.
func (b *builder) atOnce(s contract.Situation, client int, kinds ...target.Kind) {
	if !b.has(kinds...) {
		return // shape held creates the same situation without a slow request
	}
	o := b.request(b.choose(kinds...), kinds[0])
	o.Group = b.nextGroup()
	for _, kind := range kinds {
		d := o
		if kind != kinds[0] {
			d = b.withOtherRequest(o, kind)
		}
		b.probe(d, s, client)
	}
}
