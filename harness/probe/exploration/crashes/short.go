package crashes

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Shortened leaves out the faults that are like others, and ages claims instead of waiting for them.
func Shortened(o Options) Options {
	o.short = true
	return o
}

// FirstPart returns the options of a short test for its points that need no start. The next run of the crash points
// leaves those out.
func FirstPart(o Options) Options {
	o.first = true
	return o
}

// partOf returns the plan for the points that some options mean.
func (x *crashRun) partOf(o Options, plan explore.CrashPlan) explore.CrashPlan {
	switch {
	case o.first:
		return explore.FirstPoints(plan)
	case o.short && o.choose == nil:
		return explore.WithoutPoints(plan, x.Known.Snapshot().Struck)
	}
	return plan
}

// withoutAlike keeps one of the faults that leave the same state. A cut in flight ends as a cut before or after its step,
// and a killed store as a broken connection.
func withoutAlike(faults []explore.Fault) []explore.Fault {
	return slices.DeleteFunc(faults, func(f explore.Fault) bool {
		isAlike := func(d store.Driver) bool { return d.Steps == f.Store && slices.Contains(d.Alike, f.Name) }
		return f.Action.Verb == wire.CutInFlight || f.Strike != nil && !f.Fatal || slices.ContainsFunc(drivers.All, isAlike)
	})
}

// killsOnlyInside reports whether a request needs a kill only between two durable effects. That holds if a retry goes to
// another process, and the answer ends all work of the server. The message of a consumer outlives a kill at any step.
func (x *crashRun) killsOnlyInside(o Options) bool {
	inMemory := func(job *explore.Job) bool { return job.Kind == rig.ServerKind && job.Works && job.Queue == "" }
	worksOn := explore.WorksAfterAnswer(x.Stage) || slices.ContainsFunc(x.Stage.Jobs(), inMemory) ||
		x.Ops.Traits().Lags && !x.HasWorkingJob()
	isUsual := o.short && o.ByClass && o.choose == nil && x.IsShort()
	return isUsual && x.ReachesAll() && len(x.Clients) > 1 && !x.Bed.Target.Consumes() && !worksOn
}

// killsOfRequest implements explore.ChooseKills. A start that uses a store may undo finished work, so one route of the
// service also gets a kill after its last effect.
func (x *crashRun) killsOfRequest(ctx context.Context, hasInner bool) (outer explore.OuterKills, err error) {
	owes := x.Series().OwesRestart
	outer.AfterLast = !x.Known.Snapshot().Serving.SilentStart && (owes == nil || owes())
	if hasInner {
		err = x.Verifier.VerifyRestart(ctx)
	}
	return outer, err
}

// killsOfJob implements explore.ChooseKills. A queue writes before and after its job. Any kill before the last effect
// shows whether the job comes again.
func killsOfJob(_ context.Context, hasInner bool) (explore.OuterKills, error) {
	return explore.OuterKills{BeforeFirst: !hasInner, AfterLast: true}, nil
}

// refreshes is how many plain requests the struck server gets before the next crash point, if its data go back. A short
// test sends one after a cut, since the server may then succeed without its work in that store. With only one store
// it cannot: a request that misses the step of its point is played again.
func (x *crashRun) refreshes() int {
	if !x.IsShort() {
		return min(max(x.Connections, 1), rig.WarmUps)
	}
	if x.usesOneStore() {
		return 0
	}
	before := x.cuts
	x.cuts = x.countCuts()
	return int(min(x.cuts-before, 1))
}

func (x *crashRun) usesOneStore() bool {
	used := map[*store.Named]bool{}
	for _, r := range x.Bed.Attached().Routes() {
		if link := r.Link(); link != nil && link.Stats().BytesUp > 0 {
			used[r.To] = true
		}
	}
	return len(used) == 1
}

// countCuts counts the connections that faults have cut.
func (x *crashRun) countCuts() (n int64) {
	for _, r := range x.Bed.Attached().Routes() {
		if link := r.Link(); link != nil {
			n += link.Count.Reset.Load()
		}
	}
	return n
}

// handOver ends the crash points of a short test that has struck only its first server. It shows that this server does
// all its work again, so that the next stage can begin at once.
func (x *crashRun) handOver(ctx context.Context) error {
	x.Recovered = x.retried && x.DidAllWork && x.usesOneStore() // the last point has shown that
	if x.Recovered {
		return nil
	}
	err := x.makeReady(ctx)
	if err != nil {
		return err
	}
	x.Window = nil
	x.Recovered = x.Verifier.DoesAllWork(ctx, x.Plain(x.Client(0), nil))
	if x.Recovered {
		return nil
	}
	return x.Verifier.Verify(ctx)
}

// strikesOneServer reports whether the faults have left the other servers alone.
func (x *crashRun) strikesOneServer(o Options) bool {
	runsJobs := slices.ContainsFunc(x.Stage.Jobs(), func(job *explore.Job) bool { return job.Kind == rig.ServerKind && job.Works })
	return x.IsShort() && (o.Replayed || (o.first || x.killsOnlyInside(o)) && !runsJobs)
}
