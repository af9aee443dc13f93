package trials

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// Search is an exploration that must find a violation.
type Search struct {
	Setup       rig.Options
	Invariant   string   // that must be violated
	Preemptions int      // bound on the preemptions; 0 is the usual one
	Faults      []string // injected at every statement of one request; without any, the orders of statements are explored
	Replayed    bool     // injects the faults into a duplicate of a completed request
}

// Options are the options of the exploration.
func (s Search) Options() rig.Options {
	if len(s.Faults) > 0 {
		return s.Setup.WithCrashLimits()
	}
	return s.Setup
}

func (s Search) preemptions() int {
	if s.Preemptions > 0 {
		return s.Preemptions
	}
	return s.Setup.Preemptions()
}

// Flags are the flags with which `idemstorm explore` runs the same search, without the one that names the variant.
func (s Search) Flags() string {
	var out []string
	add := func(when bool, text string) {
		if when {
			out = append(out, text)
		}
	}
	add(s.Setup.Case != "" && s.Setup.Case != rig.Cases[0].Name, "--case "+s.Setup.Case)
	add(s.Setup.Endpoint != "", "--route "+s.Setup.Endpoint)
	add(s.Setup.Requests > 0, fmt.Sprintf("--requests %d", s.Setup.Requests))
	add(s.Setup.OneProcess, "--replicas 1")
	add(s.Preemptions > 0, fmt.Sprintf("--preemptions %d", s.Preemptions))
	add(len(s.Faults) > 0, "--crash-points --fault "+strings.Join(s.Faults, ","))
	add(s.Replayed, "--replayed")
	return strings.Join(out, " ")
}

// SearchResult is the result of several equal searches.
type SearchResult struct {
	Search         Search        `json:"-"`
	Variant        string        `json:"variant"`
	How            string        `json:"how"` // the flags of explore
	Invariant      string        `json:"invariant"`
	Runs           int           `json:"runs"`
	Caught         int           `json:"caught"`
	Same           int           `json:"same"`  // runs with the counterexample of the first run
	First          int           `json:"first"` // schedules or crash points until the first violation, in the first run
	Median         time.Duration `json:"median_ns"`
	Longest        time.Duration `json:"longest_ns"`
	Counterexample []string      `json:"counterexample"`  // of the first run
	Other          []string      `json:"other,omitempty"` // the first different counterexample
	Open           []string      `json:"open,omitempty"`
}

// Passed reports whether every search found the violation, by the same counterexample.
func (r SearchResult) Passed() bool { return r.Caught == r.Runs && r.Same == r.Runs }

// Unit is what First counts.
func (r SearchResult) Unit() string {
	if len(r.Search.Faults) > 0 {
		return "failure"
	}
	return "order"
}

// Run searches the given number of times. All searches use the same servers, since each schedule and each crash point has its own key.
func (s Search) Run(ctx context.Context, runs int) (r SearchResult, err error) {
	r = SearchResult{Search: s, Variant: s.Setup.Variant, How: s.Flags(), Invariant: s.Invariant, Runs: runs}
	x, clean, err := exploration.OpenTemporaryExploration(ctx, s.Options())
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, clean()) }()
	var times []time.Duration
	for range runs {
		one, err := s.once(ctx, x)
		if err != nil {
			return r, err
		}
		times = append(times, one.took)
		if one.caught {
			r.Caught++
		}
		if r.Counterexample == nil {
			r.Counterexample, r.First = one.counterexample, one.first
		}
		if slices.Equal(r.Counterexample, one.counterexample) {
			r.Same++
		} else if r.Other == nil {
			r.Other = one.counterexample
		}
		for _, why := range one.open {
			if !slices.Contains(r.Open, why) {
				r.Open = append(r.Open, why)
			}
		}
	}
	slices.Sort(times)
	r.Median, r.Longest = times[len(times)/2], times[len(times)-1]
	return r, nil
}

// searchOutcome is the result of one search.
type searchOutcome struct {
	caught         bool
	first          int
	counterexample []string // requests, statements and outcome, without keys and row numbers, which differ between searches
	open           []string
	took           time.Duration
}

func (s Search) once(ctx context.Context, x *exploration.Exploration) (searchOutcome, error) {
	if len(s.Faults) > 0 {
		crashes, err := x.Crash(ctx, crashes.Options{Faults: s.Faults, First: true, Replayed: s.Replayed})
		r := searchOutcome{open: crashes.Open, took: crashes.Took}
		for _, p := range crashes.Points {
			if len(p.Outcome.Violated) == 0 {
				continue
			}
			r.first = len(crashes.Points) // the search stops at the first violation
			r.counterexample = []string{
				fmt.Sprintf("%s at step %d: %s %s", p.Fault, p.Step, p.Kind, schedule.OneLine(p.SQL)),
				fmt.Sprintf("saw %s, in the end %s", p.Saw, p.Final), p.Outcome.Fingerprint(),
			}
			r.caught = p.Outcome.Breaks(s.Invariant)
		}
		return r, err
	}
	orders, err := x.Explore(ctx, explore.Options{Preemptions: s.preemptions(), Reduce: true, Symmetry: true})
	r := searchOutcome{first: orders.First, open: orders.Open, took: orders.Took}
	if saved := orders.Schedule; saved != nil {
		for _, taken := range saved.Steps {
			r.counterexample = append(r.counterexample, fmt.Sprintf("%s: %s %s", saved.Actors[taken.Step.Actor], taken.Step.Kind, schedule.OneLine(taken.Step.SQL)))
		}
		r.counterexample = append(r.counterexample, saved.Outcome.Fingerprint())
		r.caught = saved.Outcome.Breaks(s.Invariant)
	}
	return r, err
}

// SearchEach runs one function for each search, several at a time, and calls each with every result, one call at a time. An error of one search does not
// end the others. The searches share a PostgreSQL server, except those that kill it.
func SearchEach[R any](ctx context.Context, searches []Search, parallel int, run func(Search, context.Context) (R, error), each func(R) error) (err error) {
	if len(searches) == 0 {
		return nil
	}
	shared, err := rig.OpenExplorationPostgres(ctx, searches[0].Setup.BinDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, shared.Close()) }()
	var mu sync.Mutex // guards failed, and the calls of each
	var failed error
	var group errgroup.Group
	group.SetLimit(parallel)
	for _, s := range searches {
		if len(s.Faults) == 0 || !(crashes.Options{Faults: s.Faults}).NeedsOwnPostgres() {
			s.Setup.Postgres = shared
		}
		group.Go(func() error {
			r, err := run(s, ctx)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = errors.Join(failed, fmt.Errorf("explore %s: %w", s.Setup.Variant, err))
				return nil
			}
			return each(r)
		})
	}
	return errors.Join(group.Wait(), failed)
}
