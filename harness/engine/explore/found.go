package explore

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// WithProof returns options whose search passes on each worse counterexample before it looks further. proves reports
// whether that decides the verdict. A search with a budget then has only a share of it left.
func WithProof(o Options, proves func(*schedule.Schedule) bool) Options {
	o.proves = proves
	return o
}

// afterProof divides the budget into that share.
const afterProof = 3

// AfterProof returns the options for a further search, which can only find something worse.
func AfterProof(o Options) Options { return WithBudget(o, o.budget/afterProof) }

// prove follows a new counterexample.
func (s *search) prove() {
	if s.opts.proves == nil || s.opts.KeepGoing || s.over() {
		return
	}
	if s.opts.proves(newSchedule(*s.found)) && s.opts.budget > 0 && s.lastStep == 0 && result.MayFail(s.found.Outcome.Violated...) {
		s.lastStep = s.spent + AfterProof(s.opts).budget
	}
}

// hasLookedEnough reports whether the steps after a proof are spent.
func (s *search) hasLookedEnough() bool { return s.lastStep > 0 && s.spent >= s.lastStep }
