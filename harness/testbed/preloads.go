package testbed

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/sandbox/compiled"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/target"
)

func (b *Testbed) writePreloads() (err error) {
	if !target.WantsPreloads(b.Target) {
		return nil
	}
	b.preloads, err = sleeps.Write()
	if err != nil {
		return err
	}
	b.view.LetPreloadThrough(b.preloads.Dir())
	b.addresses = target.Preloading(b.addresses, b.preloads)
	return nil
}

// Preloads returns those of the processes of a testbed; nil for none.
func Preloads(b *Testbed) *sleeps.Preloads { return b.preloads }

// writeStackPreloads serves the explorer, which finds the source lines of its findings.
func (b *Testbed) writeStackPreloads() (err error) {
	if !b.options.Ordered || b.options.Serve != nil || b.Target.PathArgument() == "" { // the bundled server has no project
		return nil
	}
	b.stacks, err = stacks.Write()
	if err != nil {
		return err
	}
	b.view.LetPreloadThrough(b.stacks.Dir())
	b.addresses = target.ReportingStacks(b.addresses, b.stacks)
	return nil
}

// Stacks returns the preloads through which the processes of a testbed report their stacks; nil for none.
func Stacks(b *Testbed) *stacks.Preloads { return b.stacks }

// shareCompiled lets the processes use what those of the whole test have compiled.
func (b *Testbed) shareCompiled(ctx context.Context) {
	if cache := compiled.In(ctx); cache != nil {
		b.view.LetPreloadThrough(cache.Dir())
		b.addresses = target.CompilingOnce(b.addresses, cache)
	}
}

// ProcessGroups has the process group of each server and worker that the testbed runs now, by the number of its paths.
func ProcessGroups(b *Testbed) map[int]int {
	groups := map[int]int{}
	add := func(number int, r *target.Replica) {
		if r.IsChild() && r.Running() {
			groups[number] = r.Process().PID()
		}
	}
	for i, server := range b.Replicas {
		add(i+1, server)
	}
	for i, companion := range b.Companions {
		add(-1-i, companion)
	}
	return groups
}

// LackingPreloads names the runtimes of the servers and the workers whose processes have not loaded the preloads.
func LackingPreloads(b *Testbed) []string {
	return b.preloads.Lacking(slices.Collect(maps.Values(ProcessGroups(b))))
}

// SeesAllTimers reports whether all servers and workers have loaded the preloads.
func SeesAllTimers(b *Testbed) bool {
	return b.preloads.SeesAll(slices.Collect(maps.Values(ProcessGroups(b))))
}
