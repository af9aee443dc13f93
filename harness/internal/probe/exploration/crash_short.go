package exploration

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/internal/wire"
)

// Shortened leaves out the faults that are like others, and ages claims instead of waiting for them.
func Shortened(o CrashOptions) CrashOptions {
	o.short = true
	return o
}

// FirstPart returns the options of a short test for its points that need no start. The next run of the crash points
// leaves those out.
func FirstPart(o CrashOptions) CrashOptions {
	o.first = true
	return o
}

// partOf returns the plan for the points that some options mean.
func (x *crashRun) partOf(o CrashOptions, plan explore.CrashPlan) explore.CrashPlan {
	switch {
	case o.first:
		return explore.FirstPoints(plan)
	case o.short && o.choose == nil:
		return explore.WithoutPoints(plan, x.known.Snapshot().Struck)
	}
	return plan
}

// reachesAll reports whether each part of the work is a step that a crash point can strike.
func (x *rig) reachesAll() bool {
	hidden := x.stage.Stepless() || len(x.bed.Attached().Unordered()) > 0 || len(x.stores) > 0
	return x.stepsShowEffects() && !hidden && x.jobs.ReachesJobs()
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
func (x *crashRun) killsOnlyInside(o CrashOptions) bool {
	inMemory := func(job *explore.Job) bool { return job.Kind == serverKind && job.Works && job.Queue == "" }
	worksOn := explore.WorksAfterAnswer(x.stage) || slices.ContainsFunc(x.stage.Jobs(), inMemory) ||
		x.ops.Traits().Lags && !x.hasWorkingJob()
	isUsual := o.short && o.ByClass && o.choose == nil && x.isShort()
	return isUsual && x.reachesAll() && len(x.clients) > 1 && !x.bed.Target.Consumes() && !worksOn
}

// killsOfRequest implements explore.ChooseKills. A start that uses a store may undo finished work, so one route of the
// service also gets a kill after its last effect.
func (x *crashRun) killsOfRequest(ctx context.Context, hasInner bool) (outer explore.OuterKills, err error) {
	owes := x.opts.series.OwesRestart
	outer.AfterLast = !x.known.Snapshot().Serving.SilentStart && (owes == nil || owes())
	if hasInner {
		err = x.verifier.VerifyRestart(ctx)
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
	if !x.isShort() {
		return min(max(x.connections, 1), warmUps)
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
	for _, r := range x.bed.Attached().Routes() {
		if link := r.Link(); link != nil && link.Stats().BytesUp > 0 {
			used[r.To] = true
		}
	}
	return len(used) == 1
}

// countCuts counts the connections that faults have cut.
func (x *crashRun) countCuts() (n int64) {
	for _, r := range x.bed.Attached().Routes() {
		if link := r.Link(); link != nil {
			n += link.Count.Reset.Load()
		}
	}
	return n
}

// handOver ends the crash points of a short test that has struck only its first server. It shows that this server does
// all its work again, so that the next stage can begin at once.
func (x *crashRun) handOver(ctx context.Context) error {
	x.settled = x.retried && x.didAllWork && x.usesOneStore() // the last point has shown that
	if x.settled {
		return nil
	}
	err := x.makeReady(ctx)
	if err != nil {
		return err
	}
	x.window = nil
	x.settled = x.verifier.DoesAllWork(ctx, x.plain(x.client(0), nil))
	if x.settled {
		return nil
	}
	return x.verifier.Verify(ctx)
}

// strikesOneServer reports whether the faults have left the other servers alone.
func (x *crashRun) strikesOneServer(o CrashOptions) bool {
	runsJobs := slices.ContainsFunc(x.stage.Jobs(), func(job *explore.Job) bool { return job.Kind == serverKind && job.Works })
	return x.isShort() && (o.Replayed || (o.first || x.killsOnlyInside(o)) && !runsJobs)
}
