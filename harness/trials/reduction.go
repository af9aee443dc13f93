package trials

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
)

// ReductionResult compares the outcomes of one variant with and without skipping equivalent orders.
type ReductionResult struct {
	Variant  string        `json:"variant"`
	How      string        `json:"how"`
	Bound    int           `json:"preemptions"`
	All      int           `json:"schedules"` // without skipping any
	Few      int           `json:"reduced_schedules"`
	Outcomes int           `json:"outcomes"`
	Lost     []string      `json:"lost,omitempty"`  // outcomes that only the complete search found
	Added    []string      `json:"added,omitempty"` // outcomes that only the reduced search found
	Open     []string      `json:"open,omitempty"`
	Took     time.Duration `json:"took_ns"`
	Complete bool          `json:"complete"`
}

// Passed reports whether both searches were complete and found the same outcomes.
func (r ReductionResult) Passed() bool { return len(r.Lost) == 0 && len(r.Added) == 0 && r.Complete }

// Reducible reports whether CompareReduction can compare anything: crash points have no orders, and with one server process only symmetric orders are
// skipped, and the owner of a statement is sometimes a guess.
func (s Search) Reducible() bool { return len(s.Faults) == 0 && !s.Setup.OneProcess }

// CompareReduction explores a variant completely, with and without reduction.
func (s Search) CompareReduction(ctx context.Context) (r ReductionResult, err error) {
	x, clean, err := exploration.OpenTemporaryExploration(ctx, s.Options())
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, clean()) }()
	r = ReductionResult{Variant: s.Setup.Variant, How: s.Flags(), Bound: s.preemptions()}
	if r.Bound > 1 {
		r.Bound = 1 // there are too many orders to run all of them
	}
	few, err := x.Explore(ctx, explore.Options{Preemptions: r.Bound, KeepGoing: true, Reduce: true, Symmetry: true})
	if err != nil {
		return r, err
	}
	all, err := x.Explore(ctx, explore.Options{Preemptions: r.Bound, KeepGoing: true})
	if err != nil {
		return r, err
	}
	r.All, r.Few, r.Took = all.Schedules, few.Schedules, few.Took+all.Took
	r.Complete = few.Complete && all.Complete
	r.Open = slices.Compact(slices.Sorted(slices.Values(append(few.Open, all.Open...))))
	with, without := fingerprintSet(few), fingerprintSet(all)
	r.Outcomes = len(without)
	r.Lost = slices.DeleteFunc(slices.Clone(without), func(s string) bool { return slices.Contains(with, s) })
	r.Added = slices.DeleteFunc(slices.Clone(with), func(s string) bool { return slices.Contains(without, s) })
	return r, nil
}

func fingerprintSet(r schedule.Result) (out []string) {
	for _, c := range r.Outcomes {
		out = append(out, c.Outcome.Fingerprint())
	}
	return out
}
