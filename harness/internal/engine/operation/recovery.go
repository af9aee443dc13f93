package operation

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// This file waits for paused jobs to take their work up again after a fault.

// Fault is what has struck a trial.
type Fault struct {
	Name        string
	Kills       bool // its process
	LeavesDoubt bool // the process cannot know whether its step was carried out, and may repeat it later
	// Restart kills the process that was struck, and starts it again.
	Restart func(context.Context) error
}

// ErrJobLost is Result.Unfinished for a job that was only in the memory of a killed worker.
var ErrJobLost = errors.New("a job was lost with its worker")

// RecoveryBeyond is the time that a key has for its final answer after its claim has gone stale.
const RecoveryBeyond = 5 * time.Second

// recovery is what a runner knows of the faults so far.
type recovery struct {
	crashing  bool // faults strike at the steps
	leasesEnd bool // setting a lease back has brought its work back
}

// ExpectCrashes says that claims may be abandoned from now on.
func (r *Runner) ExpectCrashes() { r.crashing = true }

// Recovery is how long the service may take to finish an operation after a fault.
func (r *Runner) Recovery() time.Duration {
	if stale := r.bed.Target.StaleAfter(); r.crashing && stale > 0 {
		return stale + RecoveryBeyond
	}
	return r.Contract.Recovery
}

// LosesWithWorker reports whether a job is of a library that keeps no record of it while it runs.
func (r *Runner) LosesWithWorker(job *explore.Job) bool {
	return job.Queue != "" && !job.Consumes && !r.bed.Attached().Jobs.Leases()
}

// awaitRecovery returns an UnfinishedError if a job has left its work half done, and the target file does not say when
// it is taken up again.
func (r *Runner) awaitRecovery(ctx context.Context, sent Sent) (unfinished error) {
	f, wait := sent.Fault, explore.Wait{Expected: sent.Executed}
	unseen := r.bed.Attached().Jobs.Losing() != "" // no store shows that a job is about to be retried
	var known []effect.Lease
	if r.leasesEnd {
		known = r.leases(ctx)
	}
	if r.stage.ActingProcess() != nil && (unseen || len(known) > 0 || f.LeavesDoubt && !r.stage.OnlyConsumes()) {
		wait.AtLeast = r.WorkWithin()
	}
	defer r.runJobs(ctx, explore.Wait{})
	stated := service.StatesRecovery(r.bed.Target)
	work := r.runJobs(ctx, wait)
	switch {
	case work == explore.WorkQueued:
		return UnfinishedError(fmt.Sprintf("after the fault %s, a message stayed in its queue or was never acknowledged, "+
			"so no further crash point was run.\nLet the consumer connect again or exit when it loses its broker, "+
			"and acknowledge or reject each message", f.Name))
	case f.Kills && r.hasStruckUnleased():
		if !r.awaitRows(ctx) {
			return ErrJobLost
		}
		return nil
	case r.stage.OnlyConsumes() && (work == explore.WorkDone || !stated): // no message is left that could bring the work back
		return nil
	}
	stays, err := r.staysUnfinished(ctx, work, wait, known, f)
	if err != nil || !stays || stated {
		return err
	}
	return UnfinishedError(fmt.Sprintf("after the fault %s, a job left its work unfinished for %v. The work is lost, "+
		"or waits for a lease or a pause to end, so no further crash point was run.\n"+
		"Shorten that time for tests, and write how long it takes: recovers_within: 10s", f.Name, r.WorkWithin()+r.Recovery()))
}

// hasStruckUnleased reports whether the fault has struck the worker of a job that its library gives to no other worker.
func (r *Runner) hasStruckUnleased() bool {
	p := r.stage.ActingProcess()
	return p != nil && slices.ContainsFunc(r.stage.Jobs(), func(job *explore.Job) bool {
		return job.Kind == p.Kind() && r.LosesWithWorker(job)
	})
}

// awaitRows runs the jobs until the rows show their work, and reports whether they do. A job may have sent all its usual
// statements only to put the work off, as a relay does after a failed call.
func (r *Runner) awaitRows(ctx context.Context) bool {
	until := time.Now().Add(r.Recovery())
	for skip := explore.SkippingRestarts(r.stage, &until); ctx.Err() == nil && r.isUnsaved(ctx); skip() {
		if time.Now().After(until) {
			return false
		}
		r.runJobs(ctx, explore.Wait{AtLeast: r.WorkWithin()})
	}
	return true
}

// isUnsaved reports whether the open window differs from one execution only by work that is missing.
func (r *Runner) isUnsaved(ctx context.Context) bool {
	return r.CompareSoFar(ctx, effect.Operations{Done: 1}).OnlyUnsaved()
}

// CompareSoFar compares the open window with what some operations usually change.
func (r *Runner) CompareSoFar(ctx context.Context, n effect.Operations) effect.Comparison {
	if !r.observer.Active() {
		return effect.Comparison{}
	}
	changes := r.Changes(ctx)
	changes.Operations = n
	return r.observer.Model().Compare(changes)
}

// leases are what the struck job may be waiting for. If the target file says how long that takes, the test waits too.
func (r *Runner) leases(ctx context.Context) []effect.Lease {
	if r.stage.ActingProcess() == nil || service.StatesRecovery(r.bed.Target) {
		return nil
	}
	return r.observer.Leases(ctx)
}

// staysUnfinished waits for work to come back by itself, and then ends its lease. It does not wait if the last run of
// the jobs has left the known leases as they were.
func (r *Runner) staysUnfinished(ctx context.Context, work explore.Work, wait explore.Wait, known []effect.Lease, f *Fault) (bool, error) {
	stillLeased := len(known) > 0 && reflect.DeepEqual(known, r.leases(ctx))
	if !stillLeased && !r.awaitsInVain(ctx, work, wait) {
		return false, nil
	}
	leases := r.leases(ctx)
	if len(leases) == 0 {
		return true, nil
	}
	if !f.Kills {
		if err := f.Restart(ctx); err != nil {
			return true, err
		}
		if !r.leasesEnd {
			r.runJobs(ctx, wait)
			if !reflect.DeepEqual(leases, r.leases(ctx)) { // perhaps only a start takes the work up
				return true, nil
			}
		}
	}
	r.observer.EndLeases(ctx, leases)
	unfinished := r.awaitsInVain(ctx, r.runJobs(ctx, wait), wait) || r.isUnsaved(ctx)
	r.leasesEnd = r.leasesEnd || !unfinished
	return unfinished, nil
}

// awaitsInVain waits for the rest of the work after a run of the jobs, and reports whether it is still unfinished.
func (r *Runner) awaitsInVain(ctx context.Context, work explore.Work, wait explore.Wait) bool {
	if work == explore.WorkDone {
		return r.stage.ActingProcess() != nil && wait.Expected && !r.awaitRows(ctx)
	}
	return r.runJobs(ctx, explore.Wait{Expected: true, Within: r.Recovery()}) == explore.WorkUnfinished
}
