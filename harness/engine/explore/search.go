package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// strategy decides which schedule comes next.
type strategy interface {
	start() stepPolicy
	next(played Trace) bool // turns to the next schedule; false if none is left
	skip() bool             // the same, after a schedule that did not repeat its prefix
	restart()               // forgets all schedules, because steps touch more than was known
	bound() int             // the number of preemptions that is being explored, or Unbounded
	rest(n int) []Share     // takes out what is left, as at most n shares
}

// Search explores a system. An error means that the system could not be played; what the schedules showed is in the result.
func Search(ctx context.Context, system System, o Options) (schedule.Result, error) {
	s := newSearch(o)
	s.system = system
	return s.run(ctx)
}

func newSearch(o Options) *search {
	if o.Preemptions == Rising {
		o.Time = cmp.Or(o.Time, risingTime)
	}
	o.Schedules, o.Time = cmp.Or(o.Schedules, defaultSchedules), cmp.Or(o.Time, defaultTime)
	o.Depth = cmp.Or(o.Depth, defaultDepth)
	return &search{opts: o, began: cmp.Or(o.Began, time.Now()), waits: map[int]waiting{}, result: schedule.Result{Preemptions: o.Preemptions, Reduced: o.Reduce || o.Symmetry}}
}

func (s *search) run(ctx context.Context) (schedule.Result, error) {
	var err error
	o, r := s.opts, &s.result
	switch {
	case o.Random > 0:
		random := &randomSearch{opts: o}
		r.Preemptions = schedule.Unbounded
		_, err = s.all(ctx, random, o.Time)
		r.Random = &schedule.Random{Seed: o.Seed, Chances: random.chances(len(o.Classes))}
	case o.likeliest:
		err = s.exploreLikeliest(ctx)
	case isLong(s.system):
		err = s.exploreGuided(ctx)
	case o.Preemptions == Rising:
		s.mayUseNames = s.workers == nil
		if err = s.exploreByBound(ctx); errors.Is(err, errVaries) {
			s.mayUseNames, s.diverged, r.Bounds = false, 0, nil
			err = s.exploreGuided(ctx)
		}
	case o.Preemptions == schedule.Unbounded:
		_, err = s.all(ctx, &fullSearch{opts: o}, o.Time)
	default:
		_, err = s.all(ctx, newBounded(o), o.Time)
	}
	if s.mayUseNames = false; err == nil {
		err = s.exploreTimeout(ctx)
	}
	s.noteDiverged()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) { // perhaps in the middle of a schedule
		took := time.Since(s.began).Round(time.Millisecond)
		s.open(StoppedAt(min(cmp.Or(o.Time, took), took)))
	} else if ctx.Err() != nil {
		s.open("interrupted")
	} else if s.stopped != "" && (o.Random > 0 || o.Preemptions != Rising || r.Preemptions < o.neededBound() && r.Preemptions != schedule.Unbounded) {
		s.open(s.stopped)
	}
	if s.found != nil && s.workers == nil {
		s.show(ctx, true)
	} else if r.Schedules == 0 {
		s.open("no schedule was run to its end")
	}
	r.Complete = err == nil && len(r.Open)+len(r.Unseen) == 0 && !s.over()
	r.Took = time.Since(s.began)
	return s.result, err
}

// noteDiverged says how often the server did not repeat itself.
func (s *search) noteDiverged() {
	if s.diverged > 1 {
		s.why += fmt.Sprintf(" (and so in %d more schedules)", s.diverged-1)
	}
	if s.diverged > 0 {
		s.open(s.why)
	}
}

// show adds the violating schedule to the result, shortened if there is time.
func (s *search) show(ctx context.Context, shorten bool) {
	shown := *s.found
	if shorten && ctx.Err() == nil {
		shown = s.shortened(ctx)
		s.playInTurn(ctx, shown)
	}
	s.result.Schedule = newSchedule(shown)
	s.result.Schedule.GaveUp, s.result.Schedule.InTurn = s.gaveUp, s.compareInTurn(shown)
}

type search struct {
	system   System
	workers  Workers // play the schedules instead; nil if the system does
	handed   int     // shares that the workers were given
	answered bool    // a part has come
	known    Known   // what the workers know
	share    bool    // the search is part of a larger one
	from     int     // schedules with fewer preemptions were counted before
	opts     Options
	strategy strategy
	began    time.Time
	extended time.Duration // the limit, if it has passed that of the options; see Options.Latest
	spent    int           // of the budget
	lastStep int           // the value of spent at which it ends after a proof; 0 without one
	result   schedule.Result
	found    *Trace          // the first violating schedule, among those of the highest severity
	inTurn   []Trace         // schedules whose actors did not overlap, one for each order
	gaveUp   bool            // in that schedule, a request was made to wait until it gave up
	diverged int             // schedules that the server did not repeat
	why      string          // how the first of them differed
	stopped  string          // the limit that ended the search, or the last part of it
	learned  bool            // steps were found to touch more than was known
	waits    map[int]waiting // see noteWaiting

	mayUseNames bool // see errVaries
	usesNames   bool // the search is guided
}

// errVaries ends a search by the positions of steps, because the service sends some only now and then, as one does that
// refreshes a cache. A guided search begins, which finds steps by their names.
var errVaries = errors.New("the steps of a request vary")

const (
	// afterMinor is how many more schedules are played after a violation that costs no money, to find one that does.
	afterMinor = 500
	// few is the bound up to which a rising search goes first. Most races need no more, and such schedules are the easiest to read.
	few = 1
	// enough is the bound that a rising search without a budget must finish for a verdict.
	enough = 2
)

// stillLooks reports whether the search has no violation that could end it.
func (s *search) stillLooks() bool {
	return s.found == nil || s.opts.KeepGoing || s.opts.PastMinor && !result.DoublesOrLoses(s.found.Outcome.Violated...)
}

// isWorst reports whether a schedule breaks more than the counterexample so far.
func (s *search) isWorst(t Trace) bool {
	return s.found == nil || result.Severity(t.Outcome.Violated) > result.Severity(s.found.Outcome.Violated)
}

// over tells whether the search has found what it looked for.
func (s *search) over() bool {
	if s.found != nil && !s.opts.KeepGoing && (s.hasLookedEnough() || s.opts.minorIsEnough()) {
		return true
	}
	if s.stillLooks() {
		return false
	}
	more := afterMinor
	if s.usesNames {
		more = afterMinorLong
	}
	return !s.found.Outcome.Minor() || s.result.Schedules >= s.result.First+more
}

// exploreByBound explores the schedules with few preemptions, then all schedules for half of the time. If these are too many, it explores as many bounds as there is
// time for. A search with a budget begins with all schedules: after a reduction they are mostly fewer than those of one bound.
func (s *search) exploreByBound(ctx context.Context) error {
	s.result.Preemptions = 0
	o := s.opts
	o.Preemptions = schedule.Unbounded
	byBound := newBounded(o)
	deeper := func(within time.Duration) (done bool, err error) {
		began, before := time.Now(), s.result.Schedules
		if done, err = s.all(ctx, byBound, within); done && !s.over() {
			s.result.Preemptions = byBound.limit
			s.result.Bounds = append(s.result.Bounds, schedule.Bound{Preemptions: byBound.limit, Schedules: s.result.Schedules - before, Took: time.Since(began)})
		}
		return done, err
	}
	// A schedule that waits for a job is slow, and the search without a bound leaves out the most.
	slow := waitsForJobs(s.system) && s.opts.Reduce
	allFirst := slow || s.opts.Reduce && s.opts.budget > 0
	for byBound.limit = 0; byBound.limit <= few && !allFirst; byBound.limit++ {
		if done, err := deeper(s.opts.Time); !done || err != nil || s.over() {
			return err
		}
	}
	s.learned = false
	if allFirst || byBound.left() > 0 && s.opts.budget == 0 {
		done, err := s.all(ctx, &fullSearch{opts: o, inTurnFirst: allFirst && !slow}, s.opts.Time/2)
		if err != nil || s.over() {
			return err
		}
		if done {
			s.result.Preemptions = schedule.Unbounded
			return nil
		}
		if s.learned { // the bounds were explored with less knowledge
			byBound.restart()
		}
	}
	for again := s.learned || allFirst; again || byBound.left() > 0; byBound.limit++ {
		again = false
		if done, err := deeper(s.opts.Time); err != nil || s.over() {
			return err
		} else if !done {
			s.result.Next = &schedule.Bound{Preemptions: byBound.limit, Schedules: byBound.left(), Took: s.each() * time.Duration(byBound.left())}
			return nil
		}
	}
	s.result.Preemptions = schedule.Unbounded
	return nil
}

// each is the mean time of a schedule.
func (s *search) each() time.Duration {
	return time.Since(s.began) / time.Duration(max(1, s.result.Schedules+s.result.Redundant))
}

// all plays the schedules of a strategy until none is left, or the search is over. done is false if a limit or an interruption came first.
func (s *search) all(ctx context.Context, with strategy, within time.Duration) (done bool, err error) {
	s.strategy, s.stopped = with, ""
	if s.workers != nil {
		return s.runOnWorkers(ctx, with, within)
	}
	if b, resumes := with.(*bounded); resumes && b.begun && !b.next(Trace{}) {
		return true, nil
	}
	for more := true; more; {
		if ctx.Err() != nil || s.atLimit(within-s.reserved(within)) {
			return false, ctx.Err()
		}
		played, err := s.one(ctx)
		switch {
		case errors.Is(err, ErrDiverged) && s.mayUseNames:
			return false, errVaries
		case errors.Is(err, ErrDiverged):
			more = with.skip()
		case errors.Is(err, errLearned):
			if s.learned = true; s.share {
				return false, nil
			}
			with.restart()
		case err != nil:
			return false, err
		default:
			if s.over() {
				return true, nil
			}
			more = with.next(played)
		}
	}
	return true, nil
}

// atLimit tells whether the search has reached a limit, and notes which.
func (s *search) atLimit(within time.Duration) bool {
	_, outwaits := s.strategy.(*timeoutStrategy)
	switch {
	case s.result.Schedules+s.result.Redundant >= s.opts.Schedules:
		s.stopped = fmt.Sprintf("stopped at the limit of %d schedules", s.opts.Schedules)
	case outwaits, s.opts.likeliest: // it has a schedule for each place, and ends by itself
	case s.opts.budget > 0:
		s.checkBudget(within)
	case time.Since(s.began) <= within:
	case s.opts.Preemptions == Rising && s.opts.Latest.After(s.began.Add(within)) && s.needsBound():
		if s.extended = min(time.Since(s.began)+patience, s.opts.Latest.Sub(s.began)); time.Now().After(s.opts.Latest) {
			s.stopped = StoppedAt(s.extended)
		}
	default:
		s.stopped = StoppedAt(within)
	}
	return s.stopped != ""
}

// needsBound reports whether a verdict needs the bound that is being explored.
func (s *search) needsBound() bool {
	return s.stillLooks() && s.strategy.bound() != schedule.Unbounded && !s.isPastBound()
}

// isPastBound reports whether the schedules that are left have more preemptions than a verdict needs.
func (s *search) isPastBound() bool {
	if g, predicts := s.strategy.(*guided); predicts && g.current.rank() <= enough { // lower bounds follow
		return false
	}
	return s.strategy.bound() > s.opts.neededBound()
}

// StoppedAt is the reason why a result stays open when its time is over.
func StoppedAt(limit time.Duration) string {
	if limit > time.Minute {
		limit = limit.Round(time.Second)
	}
	return fmt.Sprintf("stopped at the limit of %v", limit)
}

// end is the latest time at which anything but a confirmation begins.
func (s *search) end() time.Time { return s.began.Add(max(s.opts.Time, s.extended) + overtime) }

func (s *search) hasTime(ctx context.Context) bool {
	return ctx.Err() == nil && time.Now().Before(s.end())
}

// one plays the strategy's schedule, again if its prefix did not fit the first time, and adds it to the result.
func (s *search) one(ctx context.Context) (trace Trace, err error) {
	for range retries + 1 {
		if trace, err = play(ctx, s.system, s.strategy.start()); !errors.Is(err, ErrDiverged) {
			break
		}
	}
	s.spent += scheduleCosts + len(trace.Steps)
	r := &s.result
	err = cmp.Or(err, ctx.Err()) // a schedule that was cut off shows nothing
	for _, answer := range trace.Unseen {
		r.Unseen = schedule.CountUnseen(r.Unseen, answer)
	}
	if err != nil { // the outcome does not count, but rows that stay are shown only once
		for _, v := range trace.Outcome.Violated {
			if v.Lasting {
				r.Afterwards = append(r.Afterwards, v)
			}
		}
	}
	switch {
	case errors.Is(err, ErrDiverged):
		if s.diverged++; s.diverged == 1 {
			s.why = err.Error()
		}
		return trace, err
	case errors.Is(err, errRedundant):
		r.Redundant++
		return trace, nil
	case err != nil:
		return trace, err
	}

	s.noteInTurn(trace)
	if bound := s.strategy.bound(); bound != schedule.Unbounded && bound < s.from {
		return trace, nil
	}
	trace.Outcome = s.confirmed(ctx, trace)
	s.noteWaiting(trace)
	if s.opts.budget > 0 {
		notePlayed(s.system, trace, s.opts.likeliest)
	}
	r.Schedules++
	r.Steps = max(r.Steps, len(trace.Steps))
	s.open(s.lastingNotes(ctx, trace)...)
	if trace.parallel {
		r.NotChecked = schedule.AddNew(r.NotChecked, ownOrders)
	}
	s.open(trace.Outcome.DescribeFirstViolations(fmt.Sprintf("schedule %d", r.Schedules))...)
	r.Outcomes = schedule.CountOutcome(r.Outcomes, trace.Outcome, 1)
	if len(trace.Outcome.Violated) > 0 {
		r.Violating++
		if s.isWorst(trace) {
			r.First, r.FirstAfter = r.Schedules, time.Since(s.began)
			s.found = &trace
			_, s.gaveUp = s.strategy.(*timeoutStrategy)
			s.prove()
		}
	}
	if s.opts.Progress != nil {
		s.opts.Progress(Progress{r.Schedules, r.Redundant, r.Violating, s.strategy.bound()})
	}
	return trace, nil
}

// shortenSchedules bounds the search for a shorter counterexample. If it finds none, the first one is shown.
const shortenSchedules = 3000

// shortened looks for a schedule that breaks the same invariant with the fewest preemptions, because that is the easiest to read.
func (s *search) shortened(ctx context.Context) Trace {
	best := *s.found
	o := s.opts
	o.Preemptions = best.Preemptions() - 1
	if full, is := s.strategy.(*fullSearch); is && full.inTurnFirst && !best.Outcome.Minor() && o.Preemptions == 0 {
		o.Preemptions = 1 // that search has the latest switch, and the earliest one points at the cause
	}
	if s.opts.likeliest && !best.Outcome.Minor() && o.Preemptions == 0 {
		o.Preemptions = 1 // the same
	}
	// The same rule can be broken only once in one database if the rows that show it stay.
	again := slices.IndexFunc(best.Outcome.Violated, func(v schedule.Violation) bool { return !v.Lasting })
	if best.walk != nil && again >= 0 {
		best = s.shrink(ctx, best, best.Outcome.Violated[again].Invariant)
	} else if s.strategy.bound() == schedule.Unbounded && o.Preemptions >= 0 && again >= 0 {
		b := newBounded(o)
		for n := 0; n < shortenSchedules && s.hasTime(ctx); n++ {
			trace, err := play(ctx, s.system, b.start())
			if errors.Is(err, errLearned) {
				b.restart()
				continue
			}
			if err == nil {
				s.noteInTurn(trace)
			}
			asBad := result.Severity(trace.Outcome.Violated) >= result.Severity(s.found.Outcome.Violated)
			if err == nil && asBad && trace.Outcome.Breaks(s.found.Outcome.Violated[again].Invariant) {
				best = trace
				break
			}
			if !b.next(trace) {
				break
			}
		}
	}
	return best
}

// open adds reasons why the claim stays open, each once.
func (s *search) open(why ...string) { s.result.Open = schedule.AddNew(s.result.Open, why...) }
