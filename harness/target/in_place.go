package target

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// A sealed testbed answers for a store or a provider that the target file lacks. If it does so just as it would with
// that line, the test writes the line and goes on with the same processes.

// LacksInPlace counts such stores and providers.
func LacksInPlace(t Target) (n int) {
	for _, f := range t.FoundStores() {
		if IsInPlace(t, f) {
			n++
		}
	}
	if title, _ := t.FoundProvider(); title != "" && !t.learned.otherCalls.Load() {
		n++
	}
	return n
}

// IsInPlace reports whether a found store is one of them.
func IsInPlace(t Target, f Found) bool {
	attached, _ := habit.Of(t).InPlace.Load(f.Addr)
	return attached && f.Store.ReplicaOf == ""
}

// ChangesOnlyPlan reports whether the line for a found store would change neither what the processes get, nor the name
// and the first data of that store. A schema goes to an SQL store, and most other kinds are named by their line.
func ChangesOnlyPlan(t Target, f Found) bool {
	for _, a := range t.projectAddresses {
		if a.Name == t.Start.DatabaseEnv && LeadsTo(a.Addr, f.Addr) {
			return false
		}
	}
	return f.Store.Kind == kindRedis && len(t.Data) == 0 && t.Start.RedisEnv == ""
}

// Continuing gives the target with those lines what the test has found out about the one without them.
func Continuing(before, written Target) Target {
	written.learned, written.renewal, written.redactor, written.loaded = before.learned, before.renewal, before.redactor, before.loaded
	return written
}

// WithLinesOf adds those lines to the target of a running testbed, if next continues it.
func WithLinesOf(next, t Target) (_ Target, added bool) {
	if t.learned != next.learned || t.found == next.found || LacksInPlace(t) == 0 {
		return t, false
	}
	for _, f := range slices.DeleteFunc(t.FoundStores(), func(f Found) bool { return next.Starts(f.Store.Kind) }) {
		next.NoteFound(f) // it was dialled after the file was written
	}
	t.dialled, t.found, t.digest = next.dialled, next.found, next.digest
	if call, declared := next.Calls[stripe.Host]; declared {
		t.Calls = maps.Collect(maps.All(t.Calls))
		t.Calls[stripe.Host] = call
	}
	return t, true
}
