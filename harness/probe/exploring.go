package probe

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/reports"
)

// This file gives a rig and a search their options. Orders, crash points, pairs and the check share them.

func (t *Test) exploreOptions(turn Turn) rig.Options {
	return rig.Options{Target: turn.Target, BinDir: t.BinDir, FactsDir: turn.Dir, Quiet: 2 * time.Second}
}

// inSeries lets an exploration of duplicates borrow its testbed, if its stage may.
func (t *Test) inSeries(o rig.Options, turn Turn) rig.Options {
	if !turn.MayShare {
		return t.series(turn).Apart(o)
	}
	return t.series(turn).Join(o)
}

func (t *Test) series(turn Turn) *rig.Series {
	s := &rig.Series{Pool: turn.Pool, Known: turn.Known, Learn: turn.Learn, RanOut: turn.ranOut}
	s.Rests, s.Short, s.OwesRestart = turn.Rests, t.Short, t.Route.OwesRestart
	s.FindsAll = t.All || !t.Short || t.expectsFindings(turn.StageName)
	if !t.expectsFindings(turn.StageName) {
		s.Tell = t.TellOnce
	}
	return s
}

// Without a budget or a time of the user, a search looks beyond the bound of its verdict for as long as so many
// requests take, and at least for some time.
const (
	searchRequests = 400
	leastSearch    = 40 * time.Second
)

// searchTime is the Time of a search that begins now.
func (t *Test) searchTime(turn Turn) time.Duration {
	share := time.Until(t.Deadline) / 3
	if t.Time > 0 {
		return share
	}
	return min(max(leastSearch, searchRequests*turn.Known.Serving.RequestTook), share)
}

// shortBudget is the number of steps after which a search plays only the schedules that its verdict needs.
const shortBudget = 6000

// counted lets a number of steps bound a search of a short test, unless the user has given it a time.
func (t *Test) counted(o explore.Options, budget int) explore.Options {
	if !t.Short || t.Time > 0 {
		return o
	}
	return explore.WithBudget(o, budget)
}

// inRounds plays some rounds. only names the stages that repeat them.
func (t *Test) inRounds(ctx context.Context, turn Turn, only string, play func(context.Context, *search.Searcher) (schedule.Result, error)) (Outcome, error) {
	x, clean, err := rig.OpenTemporary(ctx, t.inSeries(t.exploreOptions(turn), turn), rig.ForDuplicates)
	if err != nil {
		return Outcome{}, err
	}
	result, err := play(ctx, search.New(x))
	result = service.Redact(t.Target, result)
	result.Command = t.again(TestCommand(t.File) + " --only " + only)
	out := Outcome{Stage: combined.Stage{Orders: &result}, Outside: x.UsesOtherStores()}
	return out, errors.Join(err, clean(), reports.SaveSearch(turn.Dir, result))
}
