package wait

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// pausedJobs waits for jobs that a stage pauses during each operation. It runs them one at a time.
type pausedJobs struct {
	*Work
	stage Stage

	setupWorks bool // setup requests leave work to the jobs
	varies     bool // the usual writes of a job have once stayed away
	leasesEnd  bool // setting a lease back has brought its work back
}

// RunJobs runs the paused jobs until they find no more work. Hold must precede it.
func (w *Work) RunJobs(ctx context.Context, wait explore.Wait) explore.Work {
	return w.held.run(ctx, wait)
}

// ExpectSetupJobs says whether setup requests leave work to the paused jobs. Hold must precede it.
func (w *Work) ExpectSetupJobs(works bool) { w.held.setupWorks = works }

func (w *pausedJobs) Wait(ctx context.Context, p Purpose, sent Sent) (Completion, error) {
	if sent.Fault != nil {
		return Completion{Unfinished: w.awaitRecovery(ctx, sent)}, nil
	}
	silence, answered := w.Profile().silence(p), time.Now()
	work := w.runUsual(ctx, sent.Executed)
	var end tracker.End
	switch {
	case p == WarmUp:
		return Completion{}, nil
	case sent.OtherRoutes:
		end.AtLeast = max(silence, service.Promptly)
	case p.IsControl() && !sent.Executed: // a repetition may cause work that no known job does
		end.AtLeast = max(w.Profile().Lag()-time.Since(answered), Moment)
	case p.IsControl():
		end.AtLeast = Moment
	case work != explore.WorkQueued:
		return Completion{}, nil
	}
	return w.awaitFreely(ctx, end), nil
}

func (w *pausedJobs) afterSetup(ctx context.Context, p Purpose) {
	if p != Trial {
		freeJobs{w.Work}.afterSetup(ctx, p)
	} else if w.setupWorks {
		w.run(ctx, explore.Wait{})
	}
}

func (w *pausedJobs) catchUp(ctx context.Context, _ time.Duration) {
	// Among the crash points, an operation that nobody ends has met no fault.
	w.runUsual(ctx, w.Crashing && w.endsByWrites())
}

func (w *pausedJobs) run(ctx context.Context, wait explore.Wait) explore.Work {
	_, stop := w.service.Watch(ctx)
	defer stop()
	wait.Within = max(wait.Within, w.Profile().WorkWithin())
	return w.stage.RunJobs(ctx, wait)
}

// runUsual runs the jobs after an operation without a fault. A job that no store shows may be slow to take its next
// step, and would then count for the next operation. So the jobs get more time if their usual writes are missing.
func (w *pausedJobs) runUsual(ctx context.Context, executed bool) explore.Work {
	endsByWrites := w.endsByWrites()
	work := w.run(ctx, explore.Wait{Expected: executed})
	mayCome := work == explore.WorkNotBegun || work == explore.WorkUnfinished
	if !mayCome || !endsByWrites {
		return work
	}
	work = w.run(ctx, explore.Wait{Expected: true, Within: Latest})
	w.varies = work != explore.WorkDone
	return work
}

// endsByWrites reports whether only its writes show that a job has run.
func (w *pausedJobs) endsByWrites() bool {
	return !w.varies && !w.trials.Pinned() && slices.ContainsFunc(w.stage.Jobs(), func(job *explore.Job) bool {
		return job.Works && (w.LosesWithWorker(job) || job.Queue == "" && !job.Polls)
	})
}
