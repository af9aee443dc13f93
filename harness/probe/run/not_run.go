package run

import (
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// unavailable are the reasons for which this machine, or the given server, cannot run one scenario but may run others.
var unavailable = []error{testbed.ErrNotOurs, testbed.ErrBouncerNotOurs, postgres.ErrNoSmallDisk, postgres.ErrNoBouncer, redis.ErrNotInstalled}

const notRunBecause = "not run: "

// wasNotRun reports whether notRun has saved a run. It has no other files, and so nothing to judge again.
func wasNotRun(run verdict.Run) bool {
	return len(run.Digests) == 0 && len(run.Verdict.Doubts) == 1 && strings.HasPrefix(run.Verdict.Doubts[0], notRunBecause)
}

// notRun returns and saves the run of a scenario that this machine cannot run: every invariant that the scenario claims is inconclusive, and one line
// says why. `idemstorm check` finds the same.
func notRun(o Options, reason error) (verdict.Run, error) {
	line := notRunBecause + reason.Error()
	run := o.newFacts()
	run.Started, run.Doubts = time.Now(), []string{line}
	run.Verdict = verdict.Verdict{Scenario: o.Scenario.Name, Doubts: run.Doubts}
	for _, inv := range invariant.Invariants {
		if slices.Contains(o.Scenario.Invariants, inv.ID) {
			run.Verdict.Findings = append(run.Verdict.Findings, verdict.Finding{
				Invariant: inv.ID, Unit: inv.Unit, Claimed: true, Status: result.Inconclusive, Why: "the scenario was not run",
			})
		}
	}
	return run, verdict.Save(o.Dir, run)
}
