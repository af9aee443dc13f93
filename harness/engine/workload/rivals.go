package workload

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/target"
)

// rivalsShape uses keys, duplicates, clients, retry. Every second request under a key is a different one.
var rivalsShape = Shape{
	Name: "rivals", Groups: true,
	Does: "two different requests under one key, fired several times at one instant: one of the two may execute, once",
	build: func(b *builder) {
		if !b.has(target.Other) {
			b.err = errors.New("shape: rivals need a target that has an other_body")
			return
		}
		for i := 0; i < b.Keys && !b.done(); i++ {
			o := b.request(b.choose(target.Other), target.Usual)
			o.Client, o.Group = i%b.Clients, b.nextGroup()
			other := b.withOtherRequest(o, target.Other)
			other.Spelling = "other: other_body"
			for n := range max(2, b.Duplicates) {
				if n%2 == 0 {
					b.send(o)
				} else {
					b.send(other)
				}
			}
		}
	},
}
