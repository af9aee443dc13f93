package search

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// addSourceLines follows the judgement of a search. found may be nil.
func (x *Searcher) addSourceLines(ctx context.Context, scenario explore.Scenario, found *schedule.Schedule) {
	if found == nil {
		return
	}
	explore.AddSourceLines(ctx, x.Stage, scenario, found, x.afterLines(ctx, found.Outcome.Violated))
}

// addLinesOfWrites follows the judgement of a search or of some rounds.
func (x *Searcher) addLinesOfWrites(ctx context.Context, scenario explore.Scenario, r *schedule.Result) {
	violated := r.Afterwards
	if r.Schedule != nil {
		violated = slices.Concat(r.Schedule.Outcome.Violated, violated)
	}
	r.Inside = explore.WritesWithLines(ctx, x.Stage, scenario, violated, x.afterLines(ctx, violated))
}

// addLinesOfRetry finds the source lines of work that a plain repetition does again. Such a finding has no schedule.
func (x *Searcher) addLinesOfRetry(ctx context.Context, r *schedule.Result) {
	isRepeated := func(v schedule.Violation) bool { return v.Repeated }
	if r.Schedule != nil || !slices.ContainsFunc(r.Afterwards, isRepeated) {
		return
	}
	scenario, err := x.Scenario()
	if err == nil { // the finding is complete without lines
		r.Repeated = explore.StepsWithLines(ctx, x.Stage, scenario, r.Afterwards, x.afterLines(ctx, r.Afterwards))
	}
	if err == nil && r.Inside == nil {
		x.addLinesOfWrites(ctx, scenario, r)
	}
}

// afterLines ends the play that has looked for the lines of a finding.
func (x *Searcher) afterLines(ctx context.Context, violated []schedule.Violation) func([]explore.Play) {
	return func(plays []explore.Play) {
		endsTest := result.DoublesOrLoses(violated...) && x.InSeries() && !x.FindsAll() // a reload waits for its work
		if endsTest || len(x.Opts.Together) > 0 {                                       // requests that run together end their work before the next schedule
			return
		}
		_, err := x.AwaitWork(ctx, plays) // late work must not count for the next trial
		x.Spoilt = x.Spoilt || err != nil
	}
}

// LinesOfControls opens an exploration only for the lines of a result of OfControls. Whatever fails here leaves that
// result without lines.
func LinesOfControls(ctx context.Context, o rig.Options, r *schedule.Result) {
	const within = 30 * time.Second
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	logs, err := tempdir.New("idemstorm-explore-")
	if err != nil {
		return
	}
	defer func() { _ = logs.Remove() }()
	o.Dir, o.FactsDir = logs.Path, "" // the facts of that result must stay
	x, err := rig.Open(ctx, o, rig.ForLines)
	if err != nil {
		return
	}
	x.Changed = true
	New(x).addLinesOfRetry(ctx, r)
	_ = x.Close(ctx)
}
