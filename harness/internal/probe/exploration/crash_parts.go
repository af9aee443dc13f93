package exploration

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/store/statement"
)

// errDecided ends the other parts once one has found a violation.
var errDecided = errors.New("another testbed has found a violation")

// CrashInParts runs the crash points on several testbeds at once, for a service that mostly waits. Each testbed takes
// the next point that no other has taken. The result is nil if no testbed has opened.
func CrashInParts(ctx context.Context, o ExploreOptions, c CrashOptions, parts int) (*schedule.CrashResult, error) {
	closeJournal, err := o.openJournal()
	if err != nil {
		return nil, err
	}
	shared := sharedPoints{taken: map[string]bool{}, progress: c.Progress}
	if c.Progress = shared.count; parts > 1 {
		c.claim = shared.claim
	}
	if parts > 2 && !c.Cross { // each has only one server for the requests
		o.Requests = 1
	}
	results, opening, errs := make([]schedule.CrashResult, parts), make([]error, parts), make([]error, parts)
	var running sync.WaitGroup
	undecided, decide := context.WithCancelCause(ctx)
	defer decide(nil)
	for n := range parts {
		running.Go(func() {
			ctx := linger.WithLimit(undecided)
			x, clean, err := OpenTemporaryExploration(ctx, o)
			if errors.Is(err, context.Canceled) && errors.Is(context.Cause(ctx), errDecided) {
				return
			}
			if opening[n] = err; err != nil {
				shared.end()
				return
			}
			c := c
			c.slowFirst = n > 0 // the first part takes the quick points, which show most mistakes
			results[n], err = x.Crash(ctx, c)
			switch {
			case c.First && doublesOrLoses(results[n]):
				decide(errDecided)
			case errors.Is(context.Cause(ctx), errDecided): // it was cut off, which says nothing about the service
				results[n].SetDoubts(verdict.Doubts{})
				err = nil
			case err != nil:
				shared.end()
			}
			errs[n] = errors.Join(err, clean())
		})
	}
	running.Wait()
	err = errors.Join(cmp.Or(slices.Concat(opening, errs)...), closeJournal(ctx))
	if !slices.Contains(opening, nil) {
		return nil, err
	}
	whole := joinParts(results)
	return &whole, err
}

// sharedPoints hands out each crash point once.
type sharedPoints struct {
	mu       sync.Mutex
	taken    map[string]bool
	ended    bool // one part has failed with an error
	done, of int
	progress func(done, of int) // may be nil
}

func (s *sharedPoints) claim(point string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	free := !s.ended && !s.taken[point]
	s.taken[point] = true
	return free
}

func (s *sharedPoints) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
}

func (s *sharedPoints) count(_, of int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.done, s.of = s.done+1, max(s.of, of); s.progress != nil {
		s.progress(s.done, s.of)
	}
}

// joinParts makes one result of those of all testbeds. After a violation, only the parts that found one say what was
// left out, since the others have skipped the rest.
func joinParts(parts []schedule.CrashResult) (whole schedule.CrashResult) {
	violated := slices.ContainsFunc(parts, func(r schedule.CrashResult) bool { return r.Violating > 0 })
	longest := slices.MaxFunc(parts, func(a, b schedule.CrashResult) int { return len(a.Steps) - len(b.Steps) })
	whole.Name, whole.Actors, whole.Steps = longest.Name, longest.Actors, slices.Clone(longest.Steps)
	for _, part := range parts {
		if len(part.Actors) > len(whole.Actors) {
			whole.Actors = part.Actors
		}
		var places []int
		whole.Steps, places = joinSteps(whole.Steps, part.Steps)
		for _, p := range part.Points {
			p.Step = places[p.Step-1] + 1
			whole.Points = append(whole.Points, p)
		}
		for _, v := range part.Afterwards {
			if !(schedule.Outcome{Violated: whole.Afterwards}).Breaks(v.Invariant) {
				whole.Afterwards = append(whole.Afterwards, v)
			}
		}
		if !violated || part.Violating > 0 {
			whole.NotChecked = schedule.AddNew(whole.NotChecked, part.NotChecked...)
		}
		whole.SetDoubts(whole.Doubts().Add(part.Doubts()))
		whole.Ledger, whole.Assumed = whole.Ledger.Add(part.Ledger...), schedule.AddNew(whole.Assumed, part.Assumed...)
		whole.Network = whole.Network.Or(part.Network)
		whole.Notes = schedule.AddNew(whole.Notes, part.Notes...)
		whole.Violating, whole.Took = whole.Violating+part.Violating, max(whole.Took, part.Took)
	}
	slices.SortStableFunc(whole.Points, func(a, b schedule.CrashPoint) int { return a.Step - b.Step })
	return whole
}

// joinSteps finds the steps of a part among all, whatever their values are, and appends those that are not there.
func joinSteps(all, part []schedule.Step) (joined []schedule.Step, places []int) {
	form := statement.StepForm
	for _, step := range part {
		at := 0
		for at < len(all) && (slices.Contains(places, at) || all[at].Actor != step.Actor || all[at].Kind != step.Kind || form(all[at]) != form(step)) {
			at++
		}
		if places = append(places, at); at == len(all) {
			all = append(all, step)
		}
		all[at].Source = cmp.Or(all[at].Source, step.Source)
	}
	return all, places
}

// doublesOrLoses reports whether a crash point shows doubled or lost work.
func doublesOrLoses(r schedule.CrashResult) bool {
	return slices.ContainsFunc(r.Points, func(p schedule.CrashPoint) bool { return result.DoublesOrLoses(p.Outcome.Violated...) })
}
