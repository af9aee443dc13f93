package stages

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/timers"
)

// watchTimers lets time pass once for several routes, beside their stages.
func watchTimers(ctx context.Context, turns []*routeTurn) (stop func()) {
	if len(turns) == 1 {
		turns[0].Timers = nil
		return func() {}
	}
	watch, places := timers.NewWatch(len(turns))
	for i, turn := range turns {
		turn.Timers = places[i]
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { watch.Run(linger.WithLimit(ctx)) })
	return func() {
		cancel(linger.ErrDiscarded)
		watching.Wait()
	}
}

// addTimers adds the stage for a timer that only the check has shown.
func (r *round) addTimers(l *lane, check *turn) {
	stage, needed := r.shared.UnplannedTimers(r.known.Snapshot())
	if needed && check.Fits && len(r.o.Only) == 0 {
		l.plan = append(slices.Clip(l.plan), stage)
		l.turns = append(l.turns, nil)
	}
}

// offerTimers follows the check. A route that goes no further leaves its place when it ends.
func (r *round) offerTimers(l *lane, check *turn) {
	if !l.sharesWait || check.stops != "" || r.beginsAgain() {
		return
	}
	at := slices.IndexFunc(l.plan, func(s probe.Stage) bool { return s.Name == probe.Timers && s.LeftOut == "" })
	if at < 0 || l.turns[at] != nil {
		r.route.Timers.Leave()
		return
	}
	r.shared.OfferTimers(r.known.Snapshot(), filepath.Join(r.o.Out, probe.Timers), func() { signal(l.news) })
}
