package cause

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// OtherProcess says that two processes of the service have each executed an operation.
const OtherProcess = "The duplicate went to another process."

// inTwoProcesses reports whether the work was doubled, and the steps of its cause were taken by different processes.
func (p played) inTwoProcesses(steps []int) bool {
	separate := p.Setup["shared"] == "false" && p.Setup["replicas"] != "1"
	oneActor := len(p.Actors) < 2 || slices.ContainsFunc(steps, func(n int) bool { return !p.isOfRequest(n) })
	return separate && !oneActor && p.Outcome.Violated[0].Invariant == "at-most-once"
}

// otherProcess also warns of a lock in memory, unless the steps show a lock or a claim in a store.
func (p played) otherProcess() string {
	if p.sends(locking) != 0 || p.first(func(a *access) bool { return a.claims || a.duplicate || a.isKey() }) != nil {
		return OtherProcess
	}
	return "The duplicate went to another process, so a lock or a key in memory cannot stop it."
}

// OfSearch is OfSchedule for the counterexample of a search. It adds what the controls of the search show: they repeat a
// request at the process that has executed it.
func OfSearch(r schedule.Result) Cause {
	if r.Schedule == nil {
		return Cause{}
	}
	c, p := OfSchedule(r.Schedule), read(r.Schedule)
	if c.Facts == "" || !p.inTwoProcesses(c.Steps) || p.redelivery() != "" || len(r.Afterwards) > 0 {
		return c
	}
	quiet := func(a *access) bool { // no repetition has changed it
		compared := func(e result.Entry) bool { return e.Place == a.object && e.Account == result.AccountCompared }
		return slices.ContainsFunc(r.Ledger, compared)
	}
	if twice := p.doubled(); c.unguarded && slices.ContainsFunc(twice, quiet) {
		c.Conclusion = OtherProcess + " The same process recognises a duplicate, so each process seems to keep its own keys."
	}
	return c
}
