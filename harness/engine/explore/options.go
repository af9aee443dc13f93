package explore

import (
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Options bound a search and say which orders it may leave out. The zero value leaves none out and stops after ten minutes.
type Options struct {
	// Reduce leaves out orders that differ from an explored one only in steps that commute. It is correct for actors that share nothing but the
	// database.
	Reduce bool
	// Symmetry leaves out orders that only swap the names of identical actors.
	Symmetry bool
	// Classes says which actors are identical: those of the same non-empty class.
	Classes []string
	// Preemptions bounds how often a schedule may switch away from an actor that could go on; schedule.Unbounded is no bound, and Rising all bounds that
	// there is time for.
	// A bounded search does not use sleep sets: what they leave out for a schedule within the bound may lie beyond it.
	Preemptions int
	// Random plays this many random schedules instead, from a seed. Depth is the number of steps whose order an error may depend on; default 3.
	Random int
	Seed   uint64
	Depth  int
	// Schedules and Time bound the search; 0 takes the default.
	Schedules int
	Time      time.Duration
	// Latest lets a Rising search go on past its Time, until it has finished the bound that a verdict needs.
	Latest time.Time `json:"-"`
	// Began is when that time began, for a search that repeats another one. Zero is now.
	Began time.Time `json:"-"`
	// Hurried leaves out the schedules in which a request waits for others until it gives up.
	Hurried bool
	// KeepGoing explores on after the first violation, to see every outcome.
	KeepGoing bool
	// PastMinor lets a search go on until it finds doubled or lost work, as far as one without a violation.
	PastMinor bool `json:"-"`
	// MinorUntil is the time from which any violation ends a search with PastMinor. Zero is never.
	MinorUntil time.Time `json:"-"`
	// Progress is called after each schedule, if it is set.
	Progress func(Progress) `json:"-"`

	budget    int                           // see WithBudget
	likeliest bool                          // set by Likeliest
	proves    func(*schedule.Schedule) bool // see WithProof
	outwaited *atomic.Bool                  // see AwaitingPolls
}

// Progress counts the schedules so far.
type Progress struct {
	Schedules, Redundant, Violating int
	Preemptions                     int // the bound that is being explored; -1 without one
}

// Rising as Options.Preemptions explores the schedules with few preemptions first, and then as many as there is time for, if possible all.
const Rising = -2

const (
	defaultSchedules = 200_000
	defaultTime      = 10 * time.Minute
	defaultDepth     = 3
	risingTime       = 2 * time.Minute
	// overtime is how long after its limit a search may still shorten a finding, or let a request give up.
	overtime = 5 * time.Second
	// retries is how often a schedule whose prefix does not fit is played again before that is reported.
	retries = 1
)

// canonical tells whether a step may be chosen under symmetry: of identical actors that could begin, only the first may. Every schedule is one of
// these with the actors' names swapped. begun says which actors have released a step. Actors without a held step do not count, because they may
// never begin: they may have been answered without a statement.
func (o Options) canonical(step schedule.Step, held []schedule.Step, begun []bool) bool {
	if !o.Symmetry || step.Actor >= len(o.Classes) || begun[step.Actor] {
		return true
	}
	for _, other := range held {
		earlier := other.Actor
		if earlier < step.Actor && o.Classes[earlier] == o.Classes[step.Actor] && o.Classes[earlier] != "" && !begun[earlier] {
			return false
		}
	}
	return true
}

// findLocalStep finds a step that no other session can see. Releasing it at once loses no order, since it commutes with all steps of the others.
func (o Options) findLocalStep(m Moment, begun []bool) (choice int, ok bool) {
	for i, step := range m.Held {
		if step.InLoop || o.Reduce && step.Footprint.Local() && o.canonical(step, m.Held, begun) {
			return i, true
		}
	}
	return 0, false
}

// EndsAt reports whether a result has a violation after which further searches are needless.
func (o Options) EndsAt(r schedule.Result) bool {
	if o.PastMinor && !o.minorIsEnough() {
		return result.DoublesOrLoses(r.Afterwards...) || r.Schedule != nil && result.DoublesOrLoses(r.Schedule.Outcome.Violated...)
	}
	return r.Violating+len(r.Afterwards) > 0
}

func (o Options) minorIsEnough() bool {
	return !o.MinorUntil.IsZero() && time.Now().After(o.MinorUntil)
}
