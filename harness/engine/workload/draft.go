package workload

import (
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Situations that the IETF draft of the header field speaks of, and no row of a profile.
const (
	Quoted      contract.Situation = "quoted_key"   // a key in quotation marks, as the draft has it
	Unquoted    contract.Situation = "unquoted_key" // the same request twice, under a key without quotation marks
	Uncorrected contract.Situation = "uncorrected"  // a refused request again, without a correction
	OtherAlone  contract.Situation = "other_alone"  // the other body under a key of its own
	SameBody    contract.Situation = "same_body"    // a used body under a fresh key
)

// draftShape uses keys (for each situation), clients, mix.
var draftShape = Shape{
	Name: "draft",
	Does: "what the IETF draft of the header field asks for beyond a contract: keys with and without quotation marks, and refused requests that are sent again",
	build: func(b *builder) {
		for i := 0; i < b.Keys && !b.done(); i++ {
			client, key := i%b.Clients, b.key()
			o := b.withoutKey(b.choose(), target.Usual, key)
			o.Keys = []string{`"` + key + `"`}
			b.probe(o, Quoted, client)

			key = b.key()
			o = b.withoutKey(b.choose(), target.Usual, key)
			o.Keys = []string{key}
			o.After = b.first(o, Unquoted, client)
			b.probe(o, Unquoted, client)

			o = b.keyless()
			o.After = b.first(o, Uncorrected, client)
			b.probe(o, Uncorrected, client)

			if e := b.choose(); !e.UsesUnique(target.Usual) && !e.UsesPosition() { // otherwise the service may refuse the body a second time, whatever its key
				o = b.request(e, target.Usual)
				after := b.first(o, SameBody, client)
				o.Key = b.key()
				o.Keys, o.After, o.Request = []string{b.target.Key.HeaderValue(o.Key)}, after, o.Request+" again"
				b.probe(o, SameBody, client)
			}
			if !b.has(target.Other) {
				continue
			}
			e := b.choose(target.Other)
			b.probe(b.request(e, target.Other), OtherAlone, client)
			o = b.request(e, target.Usual)
			after := b.first(o, Uncorrected, client)
			o = b.withOtherRequest(o, target.Other)
			o.After = after
			o.After = b.first(o, Uncorrected, client)
			b.probe(o, Uncorrected, client)
		}
	},
}
