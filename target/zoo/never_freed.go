package zoo

import (
	"context"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

var neverFreed = Variant{
	Name:  "never-freed",
	Class: "abandoned claim kept",
	Story: "A record stays in flight until its request ends. If the process crashes before that, nothing ends the record. Its key is " +
		"answered \"in flight\" until the record has expired and a cleanup removes it.",
	Seen:      "akira-io/laravel-sisp#302: a key whose request died stayed in processing, and every later request was turned away",
	Invariant: "recovers",
	Scenario:  "worker-crash",
	Explore:   &Exploration{Faults: []string{"cut-after"}},
	Parts: func(p idempotency.Parts) idempotency.Parts {
		p.Claimer = neverStaleClaimer{reference(p)}
		return p
	},
}

// neverStaleClaimer never finds a claim stale.
type neverStaleClaimer struct{ *idempotency.InsertClaimer }

// Read implements idempotency.Claimer.
func (c neverStaleClaimer) Read(ctx context.Context, req *idempotency.Request, audit idempotency.Auditor) (*idempotency.Record, error) {
	rec, err := c.InsertClaimer.Read(ctx, req, audit)
	if rec != nil {
		rec.Stale = false
	}
	return rec, err
}
