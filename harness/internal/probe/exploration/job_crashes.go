package exploration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/observe"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// crashAll runs the crash points of the request, and then those of each job that does its work.
func (x *crashRun) crashAll(ctx context.Context, o CrashOptions, s explore.Scenario, plan explore.CrashPlan) (schedule.CrashResult, error) {
	defer x.stage.ResumeJobs()
	plan.OneByOne = plan.OneByOne || x.stage.OrdersJobs() || x.rewinds()
	before, planned, progress := 0, 0, plan.Progress
	if progress != nil {
		plan.Progress = func(done, of int) {
			planned = before + of
			progress(before+done, planned)
		}
	}
	x.spareAllowed = plan.OneByOne && !o.Cross && !x.opts.OneProcess && x.processes() > 2 && !x.stage.OrdersJobs() && !x.rewinds()
	x.startSpare = func(killed *target.Replica) error { return killed.Start(ctx) }
	result, err := x.stage.Crash(ctx, s, plan)
	err = errors.Join(err, x.awaitSpare())
	plan.Faults = slices.DeleteFunc(slices.Clone(plan.Faults), func(f explore.Fault) bool { return f.Name == schedule.SlowStep }) // a job would wait for itself
	for _, job := range x.stage.Jobs() {
		if err != nil || o.Replayed || o.Cross || o.choose != nil || !job.Works {
			continue
		}
		if doublesOrLoses(result) && (o.First || !o.Every) {
			result.NotChecked = append(result.NotChecked, "crash points in the job "+shortEntry(job)+", since an earlier one has a finding")
			continue
		}
		before = max(planned, len(result.Points))
		var part schedule.CrashResult
		if x.losesWithWorker(job) {
			part, err = x.crashUnleasedJob(ctx, job, plan)
		} else {
			part, err = x.crashJob(ctx, job, plan)
		}
		for i, line := range part.NotChecked {
			part.NotChecked[i] = "in the job, " + line
		}
		result.Append(part)
	}
	if err == nil && ctx.Err() == nil && x.rewinds() && result.Violating == 0 {
		err = x.checkStillWorks(ctx, x.retryClient(), 2*warmUps)
	}
	if x.unsubscribed {
		result.Notes = append(result.Notes, "a process did not consume again after a fault, and was restarted")
	}
	if left := unfinishedError(""); errors.As(err, &left) {
		result.Open, err = append(result.Open, left.Error()), nil
	} else if errors.Is(err, explore.ErrNoCycle) {
		result.Open, err = append(result.Open, err.Error()), nil
	}
	return result, err
}

// losesWithWorker reports whether a job is of a library that keeps no record of it while it runs.
func (x *system) losesWithWorker(job *explore.Job) bool {
	return hasLibrary(job) && !x.bed.Attached().Jobs.Leases()
}

// errJobLost ends the kills of a worker: a job that comes back later would be taken for that of another key.
var errJobLost = errors.New("a job was lost with its worker")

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
	case x.bed.Target.Jobs.MayBe == target.MayBeLost:
		result.NotChecked = append(result.NotChecked, "kills of its worker, which lose the job, as jobs.may_be allows")
		return result, nil
	}
	killed, err := x.crashJob(ctx, job, kills)
	if errors.Is(err, errJobLost) {
		x.observer.NoteLostJob(fmt.Sprintf("A worker was killed during a job, and the work was still missing after %v. "+
			"%s gives such a job to no other worker. %s", x.judge.Recovery, job.Queue, observe.QueueAgain))
		err = nil
	}
	return joinParts([]schedule.CrashResult{result, killed}), err
}

// crashJob lets each fault strike a job that does the work of one request.
func (x *crashRun) crashJob(ctx context.Context, job *explore.Job, plan explore.CrashPlan) (schedule.CrashResult, error) {
	var first setupRequests
	settle := plan.Settle
	plan.Saved, plan.Faults = nil, slices.Clone(plan.Faults)
	for i, f := range plan.Faults {
		if f.Fatal && job.Kind != serverKind {
			plan.Faults[i].Story = killStory("the worker", "it", f.Late)
		}
	}
	if claim := plan.Claim; claim != nil {
		plan.Claim = func(point string) bool { return claim(job.ID() + " " + point) }
	}
	plan.Retry = func(_ context.Context, _ explore.Case, play explore.Play) explore.Play { return play }
	plan.Settle = func(ctx context.Context, c explore.Case, _ []explore.Play) []explore.Play {
		return settle(ctx, c, first.get(c.Key))
	}
	return x.stage.Crash(ctx, explore.Scenario{
		Actors: []explore.Actor{jobActor(job, 0)},
		Fresh: func(ctx context.Context) (explore.Case, error) {
			if err := x.makeReady(ctx); err != nil {
				return explore.Case{}, err
			}
			return x.leaveWork(ctx, job, &first)
		},
	}, plan)
}

// struck is the process that a kill strikes: that of the job that fails, or else the first server.
func (x *supervisor) struck() (*target.Replica, *explore.Process) {
	p := x.stage.ActingProcess()
	for _, process := range slices.Concat(x.bed.Replicas, x.bed.Companions) {
		if p != nil && process.Name() == p.Name() {
			return process, p
		}
	}
	return x.bed.Replicas[x.serving], x.gated[x.serving+1]
}

func (x *supervisor) killStruck(context.Context) error {
	process, gated := x.struck()
	defer gated.Forget()
	return process.Kill()
}

func (x *supervisor) pauseStruck() error {
	process, _ := x.struck()
	return process.Pause()
}

func (x *crashRun) restartStruck(ctx context.Context) error {
	process, gated := x.struck()
	began, start := time.Now(), process.Start
	if x.stage.ActingProcess() == nil {
		start = x.restartServer
	}
	if err := start(ctx); err != nil {
		return err
	}
	switch {
	case x.isConsumer(gated):
		if err := x.awaitSubscriptions(ctx); err != nil {
			return err
		}
	case slices.Contains(x.bed.Companions, process): // nothing else says that it is ready
		gated.AwaitStep(ctx, began, answeredWithin)
	}
	return x.warmStruck(ctx, warmUps)
}

// leaveDoubt are the faults after which a job cannot know whether its step was carried out, and may repeat it later.
var leaveDoubt = []string{"cut-after", "cut-in-flight", "answer-too-late"}

// awaitRecovery waits for the work of a key after a fault. It returns an unfinishedError if a job has left that work
// half done, and the target file does not say when it is taken up again.
func (x *crashRun) awaitRecovery(ctx context.Context, plays []explore.Play, fault string) error {
	if !x.stage.FollowsWork() {
		return nil
	}
	wait := explore.Wait{Expected: slices.ContainsFunc(plays, x.succeeded)}
	unseen := x.bed.Attached().Jobs.Losing() != "" // no store shows that a job is about to be retried
	known := x.knownLeases(ctx)
	if x.stage.ActingProcess() != nil && (unseen || len(known) > 0 || slices.Contains(leaveDoubt, fault) && !x.stage.OnlyConsumes()) {
		wait.AtLeast = x.workWithin()
	}
	stated, unfinished := service.StatesRecovery(x.bed.Target), false
	switch work := x.runJobs(ctx, wait); {
	case work == explore.WorkQueued:
		return backlogError(fault)
	case x.hasKilledUnleased(fault):
		if !x.awaitRows(ctx) {
			return errJobLost
		}
	case x.stage.OnlyConsumes() && (work == explore.WorkDone || !stated): // no message is left that could bring the work back
	default:
		var err error
		if unfinished, err = x.staysUnfinished(ctx, work, wait, known, fault); err != nil {
			return err
		}
	}
	if unfinished && !stated {
		return unfinishedError(fmt.Sprintf("after the fault %s, a job left its work unfinished for %v. The work is lost, "+
			"or waits for a lease or a pause to end, so no further crash point was run.\n"+
			"Shorten that time for tests, and write how long it takes: recovers_within: 10s", fault, x.workWithin()+x.judge.Recovery))
	}
	return nil
}

func isKill(fault string) bool { return strings.HasPrefix(fault, "kill-server") }

// mayHoldMessage reports whether a consumer has outlived a fault and acknowledged a message whose work is missing. A
// timer may publish a copy at any later time, and no wait shows that none will. So the consumer is killed: what is
// missing then is lost.
func (x *crashRun) mayHoldMessage(ctx context.Context, play explore.Play, o schedule.Outcome, fault string) bool {
	if !x.bed.Target.Consumes() || isKill(fault) || play.Sent[len(play.Sent)-1].Status != contract.StatusAcknowledged {
		return false
	}
	if !x.judge.NoExecutions {
		return o.Executions == 0
	}
	return x.window != nil && x.observer.Lacks(ctx, 1+x.window.others.Done)
}

// hasKilledUnleased reports whether a fault has killed the worker of a job that its library gives to no other worker.
func (x *crashRun) hasKilledUnleased(fault string) bool {
	p := x.stage.ActingProcess()
	return p != nil && isKill(fault) && slices.ContainsFunc(x.stage.Jobs(), func(job *explore.Job) bool {
		return job.Kind == p.Kind() && x.losesWithWorker(job)
	})
}

// awaitRows runs the jobs until the rows show their work, and reports whether they do. A job may have sent all its usual
// statements only to put the work off, as a relay does after a failed call.
func (x *crashRun) awaitRows(ctx context.Context) bool {
	for until := time.Now().Add(x.judge.Recovery); ctx.Err() == nil && x.compareSoFar(ctx, 1).OnlyUnsaved(); {
		if time.Now().After(until) {
			return false
		}
		x.runJobs(ctx, explore.Wait{AtLeast: x.workWithin()})
	}
	return true
}

// compareSoFar compares the open window with a number of executions of its key.
func (x *crashRun) compareSoFar(ctx context.Context, executions int) effect.Comparison {
	if x.window == nil || !x.observer.Active() {
		return effect.Comparison{}
	}
	changes := x.observer.Window(ctx, effect.Tested)
	changes.Operations = x.window.others
	changes.Done += executions
	return x.observer.Model().Compare(changes)
}

// lacksWork reports whether work that follows its answer has had its time, and is not all there. If no row shows the
// key of an execution, it also reports whether nothing of the work was saved.
func (x *crashRun) lacksWork(ctx context.Context) bool {
	if w := x.window; w != nil && (x.stage.FollowsWork() || x.observer.Wait() > 0) {
		return x.observer.Lacks(ctx, 1+w.others.Done)
	}
	return x.judge.NoExecutions && x.compareSoFar(ctx, 1).OnlyUnsaved() && len(x.compareSoFar(ctx, 0).Effects()) == 0
}

// unfinishedError ends the crash points: work that comes back later would be taken for that of another key.
type unfinishedError string

func (e unfinishedError) Error() string { return string(e) }
