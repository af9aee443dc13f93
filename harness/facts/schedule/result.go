package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Result is what a search found, and how much it explored.
type Result struct {
	Name        string         `json:"name"`
	Actors      []string       `json:"actors"`
	Consumer    bool           `json:"consumer,omitempty"` // the operations are messages
	Complete    bool           `json:"complete"`           // every schedule within the bound was played or shown to be another order of one that was
	Preemptions int            `json:"preemptions"`        // the bound that was explored; -1 for none
	Bounds      []Bound        `json:"bounds,omitempty"`   // those that were finished one after the other
	Next        *Bound         `json:"next,omitempty"`     // the one that the time did not suffice for: what is left of it at least
	Random      *Random        `json:"random,omitempty"`   // the schedules were chosen at random
	Schedules   int            `json:"schedules"`          // played to the end and judged
	Redundant   int            `json:"redundant"`          // stopped early, as other orders of schedules that were played
	Reduced     bool           `json:"reduced"`
	Steps       int            `json:"steps"`                 // of the longest schedule
	Compared    int            `json:"compared,omitempty"`    // schedules whose changes were compared with those of one execution
	OneProcess  int            `json:"one_process,omitempty"` // schedules that were run once more with all requests in one process
	Predicted   int            `json:"predicted,omitempty"`   // schedules that were played first, because their steps conflict
	Jobs        int            `json:"jobs,omitempty"`        // schedules in which background work was an actor
	Violating   int            `json:"violating"`
	First       int            `json:"first,omitempty"`          // number of the first violating schedule, from 1
	FirstAfter  time.Duration  `json:"first_after_ns,omitempty"` // from the start of the search to that schedule's end
	Outcomes    []OutcomeCount `json:"outcomes"`
	Afterwards  []Violation    `json:"afterwards,omitempty"`  // found in the rows of all requests together, not in those of a single schedule
	Opaque      []string       `json:"opaque,omitempty"`      // statements that may touch anything, so that they commute with none
	Open        []string       `json:"open,omitempty"`        // what leaves the claim open, each once
	Assumed     []string       `json:"assumed,omitempty"`     // what the verdict takes for granted
	NotChecked  []string       `json:"not_checked,omitempty"` // what is out of reach by design; it does not change the result
	Unseen      []Unseen       `json:"unseen,omitempty"`      // answers without a statement
	Took        time.Duration  `json:"took_ns"`
	Schedule    *Schedule      `json:"counterexample,omitempty"` // of the first violation, shortened
	Command     string         `json:"command,omitempty"`        // explores again
	Reproduce   string         `json:"reproduce,omitempty"`      // plays the counterexample again

	// Repeated are the steps of one request with their source lines, if a plain repetition does its work again.
	Repeated []Step `json:"repeated,omitempty"`

	// Inside are the writes behind a finding with their source lines, if they go to a store inside the service.
	Inside []Step `json:"inside,omitempty"`

	// Rounds says in a sentence what happens in each round, if Schedules counts rounds instead of a search.
	Rounds string `json:"rounds,omitempty"`
	// Likeliest says that only the likeliest races were played, and no bound was explored. A later stage plays the others.
	Likeliest bool `json:"likeliest,omitempty"`
	// Stalled says that each round has held a request until a retry had taken its key over.
	Stalled bool `json:"stalled,omitempty"`

	Doubted   bool              `json:"doubted,omitempty"`   // the search was complete, and only Open keeps Complete false
	Questions []result.Question `json:"questions,omitempty"` // the first lines of Open, typed
	Ledger    result.Ledger     `json:"ledger,omitempty"`    // how each captured change was judged
	Network   verdict.Network   `json:"network,omitzero"`

	Parent string `json:"-"` // the page of its test, from its own folder

	Terms result.Terms `json:"terms,omitzero"` // none for a stage of a test, which weighs its findings itself
}

// Bound is the part of a search with a number of preemptions.
type Bound struct {
	Preemptions int           `json:"preemptions"`
	Schedules   int           `json:"schedules"`
	Took        time.Duration `json:"took_ns"`
}

// Random says how good a random search was.
type Random struct {
	Seed uint64 `json:"seed"`
	// Chances are the least probabilities that an error was found which depends on the order of one step, of two, and so on.
	Chances []float64 `json:"chances"`
}

// Unbounded as Result.Preemptions means that the search had no bound.
const Unbounded = -1

// Unseen is an answer that the server gave without sending a statement. The search did not explore what decided it.
type Unseen struct {
	Actor     int    `json:"actor"`
	Class     string `json:"class"`
	Status    int    `json:"status,omitempty"`
	Schedules int    `json:"schedules"` // how many schedules had it
}

// CountUnseen adds one such answer to a list.
func CountUnseen(list []Unseen, a Answer) []Unseen {
	at := slices.IndexFunc(list, func(u Unseen) bool { return u.Actor == a.Actor && u.Class == a.Class && u.Status == a.Shown() })
	if at < 0 {
		return append(list, Unseen{Actor: a.Actor, Class: a.Class, Status: a.Shown(), Schedules: 1})
	}
	list[at].Schedules++
	return list
}

// OutcomeCount is one outcome, and how many schedules had it.
type OutcomeCount struct {
	Outcome Outcome `json:"outcome"`
	Count   int     `json:"count"`
}

// CountOutcome adds n schedules with an outcome to a list.
func CountOutcome(list []OutcomeCount, o Outcome, n int) []OutcomeCount {
	signature := o.Fingerprint()
	at := slices.IndexFunc(list, func(c OutcomeCount) bool {
		return c.Outcome.Fingerprint() == signature && slices.EqualFunc(c.Outcome.Violated, o.Violated, result.SameHarms)
	})
	if at < 0 {
		return append(list, OutcomeCount{o, n})
	}
	list[at].Count += n
	return list
}

// Add adds what another part of the same search found.
func (r *Result) Add(part Result) {
	r.Name, r.Steps, r.Reduced = cmp.Or(part.Name, r.Name), max(r.Steps, part.Steps), r.Reduced && (part.Reduced || part.Schedules == 0)
	if part.Actors != nil {
		r.Actors = part.Actors
	}
	if part.First > 0 && (r.Schedule == nil || result.Severity(part.Schedule.Outcome.Violated) > result.Severity(r.Schedule.Outcome.Violated)) {
		r.First, r.Schedule = r.Schedules+part.First, part.Schedule
	}
	r.Schedules += part.Schedules
	r.Redundant += part.Redundant
	r.Violating += part.Violating
	for _, c := range part.Outcomes {
		r.Outcomes = CountOutcome(r.Outcomes, c.Outcome, c.Count)
	}
	for _, u := range part.Unseen {
		for range u.Schedules {
			r.Unseen = CountUnseen(r.Unseen, Answer{Actor: u.Actor, Class: u.Class, Status: u.Status})
		}
	}
	r.Compared += part.Compared
	r.Network = r.Network.Or(part.Network)
	r.Assumed, r.NotChecked = AddNew(r.Assumed, part.Assumed...), AddNew(r.NotChecked, part.NotChecked...)
	r.Afterwards, r.Opaque = AddViolations(r.Afterwards, part.Afterwards...), AddNew(r.Opaque, part.Opaque...)
	d := r.Doubts().Add(part.Doubts())
	r.Open, r.Questions, r.Ledger = d.Open, d.Questions, r.Ledger.Add(part.Ledger...)
}

// Doubts is what leaves the claim open.
func (r Result) Doubts() verdict.Doubts { return verdict.Doubts{Open: r.Open, Questions: r.Questions} }

// SetDoubts replaces the doubts about a search that has ended. It is complete only without any.
func (r *Result) SetDoubts(d verdict.Doubts) {
	searched := r.Searched()
	r.Open, r.Questions = d.Open, d.Questions
	r.Complete, r.Doubted = searched && len(d.Open) == 0, searched && len(d.Open) > 0
}

// Searched reports whether every schedule within the bound was played, whatever doubts remain about them.
func (r Result) Searched() bool { return r.Complete || r.Doubted }

// WithJobs adds a search in which background work is an actor. A counterexample brings its own name and actors.
// The ledger of part is that of all searches so far.
func (r Result) WithJobs(part Result) Result {
	name, actors, before := r.Name, r.Actors, r.Schedule
	if r.Add(part); r.Schedule == before {
		r.Name, r.Actors = name, actors
	} else {
		r.FirstAfter = r.Took + part.FirstAfter
	}
	if part.Preemptions != Unbounded && (r.Preemptions == Unbounded || part.Preemptions < r.Preemptions) {
		r.Preemptions, r.Next = part.Preemptions, part.Next
	}
	searched := r.Searched() && part.Searched()
	r.Jobs, r.Took, r.Complete = r.Jobs+part.Schedules, r.Took+part.Took, r.Complete && part.Complete
	r.Doubted, r.Ledger = searched && !r.Complete, part.Ledger
	return r
}

// AddNew appends those items that a list does not hold.
func AddNew[T comparable](list []T, more ...T) []T {
	for _, item := range more {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Exit is the command's exit code. A violation counts even if the search is incomplete.
func (r Result) Exit() int {
	return result.Outcome{
		Findings: counted(r.Findings(), r.Violating+len(r.Afterwards)),
		Coverage: result.Coverage{Tested: r.Schedules > 0, Partial: !r.Complete || len(r.Open)+len(r.Unseen) > 0},
	}.Exit()
}

// Claim says in one sentence what was explored.
func (r Result) Claim() string {
	if r.Stalled {
		return fmt.Sprintf("%d rounds, each with a request that was held until its claim had expired", r.Schedules)
	}
	if r.Rounds != "" {
		return fmt.Sprintf("%d rounds, each with the same data at its beginning", r.Schedules)
	}
	if r.Likeliest {
		return fmt.Sprintf("only the likeliest races: %d of them run", r.Schedules)
	}
	if r.Random != nil {
		text := fmt.Sprintf("%d random schedules (seed %d)", r.Schedules, r.Random.Seed)
		for depth, chance := range r.Random.Chances {
			if depth > 0 {
				text += fmt.Sprintf("; an error that depends on the order of %d steps is found with a probability of at least %.2g %%", depth+1, 100*chance)
			}
		}
		return text
	}
	what := "all interleavings"
	if !r.Complete {
		what = "only some interleavings"
	}
	if r.Preemptions != Unbounded {
		what += fmt.Sprintf(" with at most %d preemptions", r.Preemptions)
	}
	played := "schedules"
	if r.Schedules == 1 {
		played = "schedule"
	}
	how := fmt.Sprintf("%d %s run", r.Schedules, played)
	if r.Jobs > 0 {
		how += fmt.Sprintf(", %d of them with background work", r.Jobs)
	}
	if r.Predicted > 0 {
		how += fmt.Sprintf(", %d of them predicted from conflicts", r.Predicted)
	}
	switch {
	case r.Complete && r.Reduced:
		how += "; the others have the same result as one of them"
	case r.Complete:
		how += ", none left out"
	case r.Reduced:
		how += "; others with the same result as one of them were left out"
	}
	if !r.Complete && r.Violating == 1 && r.First == r.Schedules {
		how += "; the last one broke an invariant and ended the search"
	}
	if r.Next != nil {
		how += fmt.Sprintf("; at least %d schedules with %d preemptions were not run: they need about %v more, see --time",
			r.Next.Schedules, r.Next.Preemptions, r.Next.Took.Round(time.Second))
		if len(r.Opaque) > 0 {
			how += "; there are so many because this statement may affect any table: " + r.Opaque[0]
		}
	}
	return what + ": " + how
}

// Sentence is the result in one line.
func (r Result) Sentence() string { return exitWords[r.Exit()] + ": " + r.Summary() }

// Summary is Sentence without its first word.
func (r Result) Summary() string { return r.summary() + tolerated(r.Findings()) }

func (r Result) summary() string {
	switch {
	case r.Rounds != "" && len(r.Afterwards) > 0:
		return "a round breaks " + r.Afterwards[0].Invariant
	case r.Violating > 0:
		return fmt.Sprintf("%d of %d schedules break an invariant; the first was schedule %d", r.Violating, r.Schedules, r.First)
	case len(r.Afterwards) > 0:
		return fmt.Sprintf("all requests together break %s", r.Afterwards[0].Invariant)
	case r.Exit() != 0:
		return "no violation found, but not everything could be checked"
	}
	return fmt.Sprintf("no schedule of %d breaks an invariant", r.Schedules)
}

var exitWords = map[int]string{verdict.ExitHeld: "PASSED", verdict.ExitViolated: "FAILED", verdict.ExitInconclusive: "INCONCLUSIVE"}
