package target

import (
	"github.com/idemstorm/idemstorm/harness/sandbox/compiled"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
)

// WithPreloads returns a copy of a target whose testbeds can shorten its sleeps.
func WithPreloads(t Target) Target {
	t.wantsPreloads = true
	return t
}

// WantsPreloads reports whether a target comes from WithPreloads.
func WantsPreloads(t Target) bool { return t.wantsPreloads }

// Preloading returns a copy of some addresses that gives preloads to the servers and the companions.
func Preloading(a Addresses, p *sleeps.Preloads) Addresses {
	a.preloads = p
	return a
}

// ReportingStacks returns a copy of some addresses whose servers and companions can report their stacks.
func ReportingStacks(a Addresses, p *stacks.Preloads) Addresses {
	a.stacks = p
	return a
}

// CompilingOnce returns a copy of some addresses whose servers and companions share what they have compiled.
func CompilingOnce(a Addresses, c *compiled.Cache) Addresses {
	a.compiled = c
	return a
}
