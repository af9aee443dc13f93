package workload

import "github.com/idemstorm/idemstorm/harness/target"

// Turns names the shape that gives each route the same number of keys.
const Turns = "turns"

// turnsShape uses keys, clients and the names of mix.
var turnsShape = Shape{
	Name: Turns,
	Does: "sends one request for each key, to the routes of its mix in turn",
	build: func(b *builder) {
		for i := 0; i < b.Keys && !b.done(); i++ {
			e := b.endpoints[i%len(b.endpoints)].Endpoint
			if e.UsesPosition() && len(b.positions) == 0 {
				e = b.choose(target.Usual)
			}
			o := b.request(e, target.Usual)
			o.Client = i % b.Clients
			b.send(o)
		}
	},
}
