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

// watchTimers lets time pass once for all routes, beside the loop. It begins when each of them has had its first tier.
func (t *Test) watchTimers(ctx context.Context, routes int) (_ []*timers.Place, stop func()) {
	watch, places := timers.NewWatch(routes)
	ctx, cancel := context.WithCancelCause(t.shortcuts().Open(ctx))
	var watching sync.WaitGroup
	watching.Go(func() { watch.Run(linger.WithLimit(ctx)) })
	return places, func() {
		cancel(linger.ErrDiscarded)
		watching.Wait()
	}
}

// addTimers adds the stage for a timer that only the check has shown.
func (r *round) addTimers() {
	stage, needed := r.shared.UnplannedTimers(r.known.Snapshot())
	if needed && len(r.o.Only) == 0 {
		r.stages = append(slices.Clip(r.stages), stage)
		r.turns = append(r.turns, nil)
	}
}

// offerTimers follows each tier. A route that needs no wait leaves its place.
func (t *Test) offerTimers() {
	isTimers := func(s probe.Stage, _ *turn) bool { return s.Name == probe.Timers }
	switch r := t.round; {
	case t.timers == nil:
	case t.isOver, !r.hasOpenStage(isTimers):
		t.timers.Leave()
	default:
		t.shared.OfferTimers(t.known.Snapshot(), filepath.Join(t.o.Out, probe.Timers))
	}
}
