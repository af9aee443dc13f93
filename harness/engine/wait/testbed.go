package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// OnTestbed returns the Service that runs on a testbed.
func OnTestbed(bed *testbed.Testbed, k *keeper.Keeper) Service { return onTestbed{bed, bed, k} }

type onTestbed struct {
	tracker.Queues
	bed    *testbed.Testbed
	keeper *keeper.Keeper
}

func (s onTestbed) Watch(ctx context.Context) (context.Context, func()) { return s.keeper.Watch(ctx) }

func (s onTestbed) Target() *target.Target { return &s.bed.Target }
func (s onTestbed) CalledCompanions() int  { return service.CalledCompanions(s.bed) }
func (s onTestbed) LeasesJobs() bool       { return s.bed.Attached().Jobs.Leases() }
func (s onTestbed) Sent() int64            { return testbed.Sent(s.bed) }

func (s onTestbed) Background() Background {
	library := s.bed.Attached().Jobs
	return Background{
		Companions:  len(s.bed.Companions) > 0,
		OwnQueues:   len(s.bed.OwnQueues()) > 0,
		FeedsItself: s.bed.FeedsItself(),
		JobLibrary:  library.Names() != "",
		LosesJobs:   library.Losing() != "",
	}
}

func (s onTestbed) WaitsForLock(ctx context.Context) bool {
	return service.WaitingForLocks(ctx, s.bed) > 0
}

func (s onTestbed) Redeliver(ctx context.Context) {
	s.bed.Attached().Jobs.ExpectFaults()
	if s.bed.Backlog(ctx) > 0 {
		s.bed.Redeliver(ctx)
	}
}

func (s onTestbed) HasOpenBatch(ctx context.Context, within time.Duration) bool {
	database := s.bed.Inspector()
	if database == nil {
		return false
	}
	open, err := database.HasOpenBatch(ctx, within)
	return open || err != nil && ctx.Err() != nil // other errors are reported when the evidence is collected
}

// OnStage returns the Stage of an explorer.
func OnStage(s *explore.Stage) Stage { return onStage{s} }

type onStage struct{ *explore.Stage }

func (s onStage) SkippingRestarts(deadline *time.Time) func() {
	return explore.SkippingRestarts(s.Stage, deadline)
}
