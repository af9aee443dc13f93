package wait

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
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

// ErrJobLost is Completion.Unfinished for a job that was only in the memory of a killed worker.
var ErrJobLost = errors.New("a job was lost with its worker")

// RecoveryBeyond is the time that a key has for its final answer after its claim has gone stale.
const RecoveryBeyond = 5 * time.Second

// Recovery is how long the service may take to finish an operation after a fault.
func (w *Work) Recovery() time.Duration {
	if stale := w.service.Target().StaleAfter(); w.Crashing && stale > 0 {
		return stale + RecoveryBeyond
	}
	return w.Contract.Recovery
}

// LosesWithWorker reports whether a job is of a library that keeps no record of it while it runs.
func (w *Work) LosesWithWorker(job *explore.Job) bool {
	return job.Queue != "" && !job.Consumes && !w.service.LeasesJobs()
}

// awaitRecovery returns an UnfinishedError if a job has left its work half done, and the target file does not say when
// it is taken up again.
func (w *pausedJobs) awaitRecovery(ctx context.Context, sent Sent) (unfinished error) {
	f, wait := sent.Fault, explore.Wait{Expected: sent.Executed}
	unseen := w.Profile().LosesJobs // no store shows that a job is about to be retried
	var known []effect.Lease
	if w.leasesEnd {
		known = w.leases(ctx)
	}
	if w.stage.ActingProcess() != nil && (unseen || len(known) > 0 || f.LeavesDoubt && !w.stage.OnlyConsumes()) {
		wait.AtLeast = w.Profile().WorkWithin()
	}
	defer w.run(ctx, explore.Wait{})
	stated := service.StatesRecovery(*w.service.Target())
	work := w.run(ctx, wait)
	switch {
	case work == explore.WorkQueued:
		return UnfinishedError(fmt.Sprintf("after the fault %s, a message stayed in its queue or was never acknowledged, "+
			"so no further crash point was run.\nLet the consumer connect again or exit when it loses its broker, "+
			"and acknowledge or reject each message", f.Name))
	case f.Kills && w.hasStruckUnleased():
		if !w.awaitRows(ctx) {
			return ErrJobLost
		}
		return nil
	case w.stage.OnlyConsumes() && (work == explore.WorkDone || !stated): // no message is left that could bring the work back
		return nil
	}
	stays, err := w.staysUnfinished(ctx, work, wait, known, f)
	if err != nil || !stays || stated {
		return err
	}
	return UnfinishedError(fmt.Sprintf("after the fault %s, a job left its work unfinished for %v. The work is lost, "+
		"or waits for a lease or a pause to end, so no further crash point was run.\n"+
		"Shorten that time for tests, and write how long it takes: recovers_within: 10s", f.Name, w.Profile().WorkWithin()+w.Recovery()))
}

// hasStruckUnleased reports whether the fault has struck the worker of a job that its library gives to no other worker.
func (w *pausedJobs) hasStruckUnleased() bool {
	p := w.stage.ActingProcess()
	return p != nil && slices.ContainsFunc(w.stage.Jobs(), func(job *explore.Job) bool {
		return job.Kind == p.Kind() && w.LosesWithWorker(job)
	})
}

// awaitRows runs the jobs until the rows show their work, and reports whether they do. A job may have sent all its usual
// statements only to put the work off, as a relay does after a failed call.
func (w *pausedJobs) awaitRows(ctx context.Context) bool {
	until := time.Now().Add(w.Recovery())
	for skip := w.stage.SkippingRestarts(&until); ctx.Err() == nil && w.isUnsaved(ctx); skip() {
		if time.Now().After(until) {
			return false
		}
		w.run(ctx, explore.Wait{AtLeast: w.Profile().WorkWithin()})
	}
	return true
}

// isUnsaved reports whether the open window differs from one execution only by work that is missing.
func (w *pausedJobs) isUnsaved(ctx context.Context) bool {
	return w.window.CompareSoFar(ctx, effect.Operations{Done: 1}).OnlyUnsaved()
}

// leases are what the struck job may be waiting for. If the target file says how long that takes, the test waits too.
func (w *pausedJobs) leases(ctx context.Context) []effect.Lease {
	if w.stage.ActingProcess() == nil || service.StatesRecovery(*w.service.Target()) {
		return nil
	}
	return w.window.Leases(ctx)
}

// staysUnfinished waits for work to come back by itself, and then ends its lease. It does not wait if the last run of
// the jobs has left the known leases as they were.
func (w *pausedJobs) staysUnfinished(ctx context.Context, work explore.Work, wait explore.Wait, known []effect.Lease, f *Fault) (bool, error) {
	stillLeased := len(known) > 0 && reflect.DeepEqual(known, w.leases(ctx))
	if !stillLeased && !w.awaitsInVain(ctx, work, wait) {
		return false, nil
	}
	leases := w.leases(ctx)
	if len(leases) == 0 {
		return true, nil
	}
	if !f.Kills {
		if err := f.Restart(ctx); err != nil {
			return true, err
		}
		if !w.leasesEnd {
			w.run(ctx, wait)
			if !reflect.DeepEqual(leases, w.leases(ctx)) { // perhaps only a start takes the work up
				return true, nil
			}
		}
	}
	w.window.EndLeases(ctx, leases)
	unfinished := w.awaitsInVain(ctx, w.run(ctx, wait), wait) || w.isUnsaved(ctx)
	w.leasesEnd = w.leasesEnd || !unfinished
	return unfinished, nil
}

// awaitsInVain waits for the rest of the work after a run of the jobs, and reports whether it is still unfinished.
func (w *pausedJobs) awaitsInVain(ctx context.Context, work explore.Work, wait explore.Wait) bool {
	if work == explore.WorkDone {
		return w.stage.ActingProcess() != nil && wait.Expected && !w.awaitRows(ctx)
	}
	return w.run(ctx, explore.Wait{Expected: true, Within: w.Recovery()}) == explore.WorkUnfinished
}
