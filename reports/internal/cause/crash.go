package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// The advice for crash points.
const (
	commitTogether = "Commit these writes in one transaction."
	keyForCall     = "Give each attempt the same idempotency key for the other service."
	expireClaim    = "Free the claim after an error, and give it a lifetime, so that a retry can take over."
)

// Faults that let their step happen, and the one that leaves it open. All others keep the step from its store.
var afterStep = []string{"cut-after", "kill-server-after", "answer-too-late"}

const duringStep = "cut-in-flight"

// OfCrash says what was durable when a fault struck, and what was not. steps are those of a request without a fault.
func OfCrash(steps []schedule.Step, point schedule.CrashPoint) (c Cause) {
	t := newTrace(false)
	for i, step := range steps {
		t.add(schedule.Ended{Step: step}, i+1, i+1)
	}
	var durable, unsure, missing []*access
	for _, a := range t.where(func(a *access) bool { return a.durable > 0 }) {
		switch struck := a.durable == point.Step; {
		case a.durable < point.Step, struck && slices.Contains(afterStep, point.Fault):
			durable = append(durable, a)
		case struck && point.Fault == duringStep:
			unsure = append(unsure, a)
		default:
			missing = append(missing, a)
		}
	}
	if len(durable)+len(unsure)+len(missing) == 0 || len(point.Outcome.Violated) == 0 {
		return c
	}
	nothing := "nothing"
	if t.partial {
		nothing = "no write that could be read"
	}
	c.Facts = fmt.Sprintf("Durable at the fault: %s. Not yet: %s.", cmp.Or(list(durable), nothing), cmp.Or(list(missing), nothing))
	if len(unsure) > 0 {
		c.Facts += " Perhaps durable: " + list(unsure) + "."
	}
	isCall := func(a *access) bool { return a.Store == schedule.HTTP }
	outside := func(a *access) bool { return !a.isSQL() }
	split := len(durable) > 0 && len(missing) > 0 && !slices.ContainsFunc(slices.Concat(durable, missing), outside)
	switch worst := point.Outcome.Violated[0]; {
	case worst.Call != "" && slices.ContainsFunc(durable, isCall):
		c.Advice = keyForCall
	case worst.Invariant == "recovers" && point.Final == "in-flight" && len(durable) > 0:
		c.Advice = expireClaim
	case split && point.Tries > 1 && (worst.Invariant == "at-most-once" || worst.Invariant == "acked-durable"):
		c.Advice = commitTogether
	}
	return c
}
