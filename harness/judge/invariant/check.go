// Package invariant judges a run: one invariant of contract section 8 a file, each a pure function of the contract, the history and
// the evidence.
//
// It stands between the facts and the reports. It has no clock, no network and no memory of other runs: the same files give the
// same verdict. Success is decided here and nowhere else.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package invariant

import (
	"fmt"
	"iter"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Input is everything that a verdict follows from. Operations and Events may be ranged over more than once; of what they yield, only strings are kept
// beyond the iteration.
type Input struct {
	Scenario   string
	Contract   contract.Contract
	Operations iter.Seq2[history.Operation, error]
	Events     iter.Seq2[history.Event, error]
	Evidence   evidence.Set
	Missing    string // why there is no evidence at all; "" where there is

	// Rows gives the evidence in place of Evidence and Missing, where it is read at the same time as the rest. It is called once, after plan and history
	// have been read. The set's replays are packed: its own list of them says only whether they were asked for.
	Rows func() (set evidence.Set, replays *evidence.Replays, missing string)

	Effects effect.Comparison // of the captured changes with the controls
	Traffic *Traffic          // of a scenario, in place of Effects; may be nil

	// Controls show how repeated and refused requests are answered.
	Controls []effect.Window
	Refusing []string // the phases that have requests refused on purpose

	Processes int             // how many processes the harness has watched
	Crashes   []verdict.Crash // of these processes

	Claimed []string // ids of the invariants that the scenario claims to exercise
	Limits  Limits

	retriesGuesses bool   // the client has asked again after a guessed success without its work
	finished       bool   // see ScheduleFacts.LikeRepetition
	racesErasure   bool   // see RaceErasure
	ramps          []Ramp // see ExpectOverload
	looseOps       int    // for tests; 0 is mostLooseOps
}

// Limits are the bounds that a scenario may choose. Zero values take the defaults.
type Limits struct {
	Recovery  time.Duration // from the last heal, or the end of the traffic, to the last final answer; 30 s
	Slack     time.Duration // what an answer may be late beyond the server's own deadline; 250 ms
	CrossKeys int           // keys that porcupine checks beside the rules; 2,000, negative for none
	Loss      Loss          // the weakened durability that the scenario states, if any
	// FailedKeys is how many keys must get a 5xx without a fault to prove that it comes from the service; 3
	FailedKeys int
	CrossTime  time.Duration // porcupine's limit for one key; 200 ms
}

// Judge gives the verdict of one run: every invariant of Invariants, in that order. JudgeGates judges latency.
func Judge(in Input) verdict.Verdict {
	return judge(in, newIndex(in))
}

func judge(in Input, ix *index) verdict.Verdict {
	v := verdict.Verdict{Scenario: in.Scenario, Doubts: ix.doubts, Interrupted: ix.interrupted, Partial: ix.partial != ""}
	claimed := func(id string) bool { // a scenario cannot claim what the contract does not state
		_, unstated := in.Contract.Unstated[id]
		return slices.Contains(in.Claimed, id) && !unstated
	}

	v.Findings = make([]verdict.Finding, len(Invariants))
	results := make([]*checked, len(Invariants))
	var group errgroup.Group // the index does not change any more
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, inv := range Invariants {
		group.Go(func() error {
			v.Findings[i], results[i] = inv.find(ix, claimed(inv.ID))
			return nil
		})
	}
	_ = group.Wait() // nothing fails
	for _, inv := range situational {
		f, res := inv.find(ix, claimed(inv.ID))
		if f.Looked > 0 || slices.Contains(in.Claimed, inv.ID) {
			v.Findings, results = append(v.Findings, f), append(results, res)
		}
	}
	v.Assumed, v.NotChecked = append(v.Assumed, ix.effects.assumed...), ix.effects.NotChecked
	v.ByOwners = ix.works.Decided
	v.Questions, v.Ledger = ix.effects.questions, ix.effects.Ledger
	keys := make([][]uint64, len(results)) // that each finding accuses
	for i, res := range results {
		v.Questions = result.AddQuestions(v.Questions, res.questions...)
		if keys[i] = res.keys; res.disturbed && v.Findings[i].Status == result.Inconclusive {
			f := &v.Findings[i]
			q := result.Question{Kind: result.Disturbed, Text: f.Invariant + " could not be judged: " + f.Why}
			f.Asked, v.Questions = true, result.AddQuestions(v.Questions, q)
		}
	}
	groupByCause(v.Findings, keys)
	ix.readings.report(&v)

	for _, id := range in.Claimed {
		if !Known(id) {
			v.Doubts = append(v.Doubts, fmt.Sprintf("the scenario claims %q, which is no invariant", id))
		}
	}
	v.Assumed = slices.Concat(v.Assumed, ix.set.Assumed, ix.assumedOfClaims())
	quoteBodies(in.Events, v.Findings)
	v.Losses = ix.losses(in.Events)
	return v
}
