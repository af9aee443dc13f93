package explore

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// System can be explored: it plays one schedule at a time, each from the same initial state.
type System interface {
	// Begin starts all actors of a fresh schedule.
	Begin(ctx context.Context) (Run, error)
}

// Run is one schedule being played.
type Run interface {
	// Settle waits until every actor is held, blocked or done, and returns that moment.
	Settle(ctx context.Context) (Moment, error)
	// Release lets one held step of the last moment go to the database.
	Release(step schedule.Step) error
	// Finish releases all remaining steps, waits for the actors, and judges. It is called once, also after an error.
	Finish(ctx context.Context) (schedule.Outcome, error)
}

// Moment is the state in which every actor is held, blocked or done.
type Moment struct {
	Held    []schedule.Step    // what can be released, by actor and connection
	Asking  []schedule.Step    // held steps that only ask again, and so come later than all others
	Blocked []schedule.Blocked // what waits inside the database
	Timed   []schedule.Step    // those of them whose wait may end by a time limit
	Ended   []schedule.Ended   // what has ended since the previous moment, in that order
	Answers []schedule.Answer  // what actors were answered since then
	Unseen  []schedule.Answer  // those of them that came without any statement of their actor
	Notes   []string           // why the search may miss an interleaving
	Over    bool               // every actor has its answer
	Learned bool               // a request touched what none had touched before, so that footprints of earlier moments may have left out too much

	started  []int // actors that were due
	aborted  []int // actors whose transaction the store has ended, since it met another one
	parallel bool  // an actor has sent statements on two connections at once
}

// at is the n-th step that can be released: first come those of Held, then those of Asking.
func (m Moment) at(n int) schedule.Step {
	if n < len(m.Held) {
		return m.Held[n]
	}
	return m.Asking[n-len(m.Held)]
}

// find is the place of the first step that matches, as at counts them, or -1.
func (m Moment) find(matches func(schedule.Step) bool) int {
	for n := range len(m.Held) + len(m.Asking) {
		if matches(m.at(n)) {
			return n
		}
	}
	return -1
}
