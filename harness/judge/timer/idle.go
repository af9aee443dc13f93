package timer

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Explain blames a timer for a doubled call, if the service went on making it after the late work of all requests. It
// reports whether it has.
func Explain(v *result.Violation, timer string, controls []effect.Window) bool {
	repeats := func(w effect.Window) bool {
		return w.Kind == effect.Idle && slices.ContainsFunc(w.Changes, func(c effect.Change) bool { return c.Table == v.Call })
	}
	if v.Invariant != "at-most-once" || !slices.ContainsFunc(controls, repeats) {
		return false
	}
	v.Harm = "A timer repeats " + v.Call
	v.OfTimer, v.Parts = true, result.Parts{}
	v.Cause = timer + " keeps making this call while no request comes, so this needs no duplicate. " + cure
	return true
}
