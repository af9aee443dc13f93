package crashes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// crashAll runs the crash points of the request, and then those of each job that does its work.
func (x *crashRun) crashAll(ctx context.Context, o Options, s explore.Scenario, plan explore.CrashPlan) (schedule.CrashResult, error) {
	plan = x.partOf(o, plan)
	plan = explore.WithLinesOfQuestions(plan, func(plays []explore.Play) {
		_, _ = x.AwaitWork(ctx, plays) // late work must not count for the next trial
	})
	if o.goesOn {
		plan = explore.PastFindings(plan)
	}
	defer x.Stage.ResumeJobs()
	plan.OneByOne = plan.OneByOne || x.Stage.OrdersJobs() || x.Ops.Traits().Exclusive
	before, planned, progress := 0, 0, plan.Progress
	if progress != nil {
		plan.Progress = func(done, of int) {
			planned = before + of
			progress(before+done, planned)
		}
	}
	ofServer := plan
	if x.Known.Snapshot().LosesSetup {
		ofServer.Faults = slices.DeleteFunc(slices.Clone(plan.Faults), func(f explore.Fault) bool { return f.Fatal })
	}
	if len(x.Bed.Companions) == 0 { // it runs the jobs too
		plan = ofServer
	}
	if x.killsOnlyInside(o) && !o.first {
		ofServer = explore.WithInnerKills(ofServer, x.killsOfRequest)
	}
	result, err := x.Stage.Crash(ctx, s, ofServer)
	if err == nil && ctx.Err() == nil { // the next stage may take these processes
		err = x.Keeper.CatchUp(ctx)
	}
	if explore.CountDurable(result.Steps) > 1 { // otherwise no claim outlives its process
		x.Learn(calibration.Calibration{Recovered: x.longestRecovery})
	}
	plan.Faults = slices.DeleteFunc(slices.Clone(plan.Faults), func(f explore.Fault) bool { return f.Name == schedule.SlowStep }) // a job would wait for itself
	for _, job := range x.Stage.Jobs() {
		if err != nil || o.Replayed || o.Cross || o.choose != nil || !job.Works {
			continue
		}
		if doublesOrLoses(result) && (o.First || !o.Every && !o.goesOn) {
			result.NotChecked = append(result.NotChecked, "crash points in the job "+rig.ShortEntry(job)+", since an earlier one has a finding")
			continue
		}
		before = max(planned, len(result.Points))
		var part schedule.CrashResult
		if x.Jobs.LosesWithWorker(job) {
			part, err = x.crashUnleasedJob(ctx, job, plan)
		} else {
			part, err = x.crashJob(ctx, job, plan)
		}
		for i, line := range part.NotChecked {
			part.NotChecked[i] = "in the job, " + line
		}
		result.Append(part)
	}
	switch {
	case err != nil, ctx.Err() != nil, result.Violating > 0:
	case x.strikesOneServer(o):
		err = x.handOver(ctx)
	default:
		err = x.Verifier.Verify(ctx)
	}
	if x.Keeper.Record().Unsubscribed {
		result.Notes = append(result.Notes, "a process did not consume again after a fault, and was restarted")
	}
	if left := wait.UnfinishedError(""); errors.As(err, &left) {
		result.Open, err = append(result.Open, left.Error()), nil
	} else if errors.Is(err, explore.ErrNoCycle) {
		result.Open, err = append(result.Open, err.Error()), nil
	}
	return result, err
}

// crashUnleasedJob is crashJob for a job that its library gives to no other worker. The kills come last, since the first
// one may end the crash points.
func (x *crashRun) crashUnleasedJob(ctx context.Context, job *explore.Job, plan explore.CrashPlan) (schedule.CrashResult, error) {
	kills := plan
	kills.Faults = slices.DeleteFunc(slices.Clone(plan.Faults), func(f explore.Fault) bool { return !f.Fatal })
	plan.Faults = slices.DeleteFunc(slices.Clone(plan.Faults), func(f explore.Fault) bool { return f.Fatal })
	result, err := x.crashJob(ctx, job, plan)
	switch {
	case err != nil, len(kills.Faults) == 0, doublesOrLoses(result):
		return result, err
	case x.Bed.Target.Jobs.MayBe == target.MayBeLost:
		result.NotChecked = append(result.NotChecked, "kills of its worker, which lose the job, as jobs.may_be allows")
		return result, nil
	}
	killed, err := x.crashJob(ctx, job, kills)
	if errors.Is(err, wait.ErrJobLost) {
		x.Observer.NoteLostJob(fmt.Sprintf("A worker was killed during a job, and the work was still missing after %v. "+
			"%s gives such a job to no other worker. %s", x.Judge.Recovery, job.Queue, observe.QueueAgain))
		err = nil
	}
	return joinParts([]schedule.CrashResult{result, killed}), err
}

// crashJob lets each fault strike a job that does the work of one request.
func (x *crashRun) crashJob(ctx context.Context, job *explore.Job, plan explore.CrashPlan) (schedule.CrashResult, error) {
	var first rig.SetupRequests
	if x.IsShort() && plan.ByClass && rig.HasLibrary(job) && !x.Jobs.LosesWithWorker(job) {
		plan = explore.WithInnerKills(plan, killsOfJob)
	}
	settle := plan.Settle
	plan.Saved, plan.Faults = nil, slices.Clone(plan.Faults)
	for i, f := range plan.Faults {
		if f.Fatal && job.Kind != rig.ServerKind {
			plan.Faults[i].Story = killStory("the worker", "it", f.Late)
		}
	}
	plan = explore.OfJob(plan, job)
	plan.Retry = func(_ context.Context, _ explore.Case, play explore.Play) explore.Play { return play }
	plan.Settle = func(ctx context.Context, c explore.Case, _ []explore.Play) []explore.Play {
		return settle(ctx, c, first.Get(c.Key))
	}
	return x.Stage.Crash(ctx, explore.Scenario{
		Actors: []explore.Actor{rig.JobActor(job, 0)},
		Fresh: func(ctx context.Context) (explore.Case, error) {
			if err := x.makeReady(ctx); err != nil {
				return explore.Case{}, err
			}
			c, err := x.LeaveWork(ctx, job, &first)
			x.noteSession(c)
			return c, err
		},
	}, plan)
}
