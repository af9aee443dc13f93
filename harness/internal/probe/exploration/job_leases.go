package exploration

import (
	"cmp"
	"context"
	"reflect"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// leases are what the struck job may be waiting for. If the target file says how long that takes, the test waits too.
func (x *crashRun) leases(ctx context.Context) []effect.Lease {
	if x.stage.ActingProcess() == nil || service.StatesRecovery(x.bed.Target) {
		return nil
	}
	return x.observer.Leases(ctx)
}

// knownLeases are the leases, once the end of an earlier one has brought its work back.
func (x *crashRun) knownLeases(ctx context.Context) []effect.Lease {
	if !x.leasesEnd {
		return nil
	}
	return x.leases(ctx)
}

// staysUnfinished waits for work to come back by itself, and then ends its lease. It does not wait if the last run of
// the jobs has left the known leases as they were.
func (x *crashRun) staysUnfinished(ctx context.Context, work explore.Work, wait explore.Wait, known []effect.Lease, fault string) (bool, error) {
	if (len(known) == 0 || !reflect.DeepEqual(known, x.leases(ctx))) && !x.awaitsInVain(ctx, work, wait) {
		return false, nil
	}
	leases := x.leases(ctx)
	if len(leases) == 0 {
		return true, nil
	}
	if !isKill(fault) {
		if err := cmp.Or(x.killStruck(ctx), x.restartStruck(ctx)); err != nil {
			return true, err
		}
		if !x.leasesEnd {
			if x.runJobs(ctx, wait); !reflect.DeepEqual(leases, x.leases(ctx)) { // perhaps only a start takes the work up
				return true, nil
			}
		}
	}
	x.observer.EndLeases(ctx, leases)
	unfinished := x.awaitsInVain(ctx, x.runJobs(ctx, wait), wait) || x.compareSoFar(ctx, 1).OnlyUnsaved()
	x.leasesEnd = x.leasesEnd || !unfinished
	return unfinished, nil
}

// mayRekey reports whether the end of a lease may have doubled a call. Only the changes show that to the judge.
func (x *crashRun) mayRekey(ctx context.Context) bool {
	return x.observer.Model().MayRekey(x.observer.Window(ctx, effect.Tested))
}

// awaitsInVain waits for the rest of the work after a run of the jobs, and reports whether it is still unfinished.
func (x *crashRun) awaitsInVain(ctx context.Context, work explore.Work, wait explore.Wait) bool {
	if work == explore.WorkDone {
		return x.stage.ActingProcess() != nil && wait.Expected && !x.awaitRows(ctx)
	}
	return x.runJobs(ctx, explore.Wait{Expected: true, Within: x.judge.Recovery}) == explore.WorkUnfinished
}
