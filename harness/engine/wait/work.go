package wait

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// Work follows the work of the operations on one testbed. It is safe for concurrent use unless jobs are paused.
type Work struct {
	// Contract says how long the service may take to recover.
	Contract contract.Contract
	// Crashing says that faults strike at the steps, so that claims may be abandoned.
	Crashing bool

	service Service
	window  Window
	trials  Trials
	held    *pausedJobs // nil before Hold

	mu       sync.Mutex // guards the following
	measured Timing
	expected Expected
	phase    phase
	answered time.Time // the last attempt of the latest operation; zero if it is not known
}

// Expected is what holds for each testbed of a service.
type Expected struct {
	Effects        time.Duration // the value of effects_within that the target file lacks
	NothingFollows bool          // an answer promises work, and the longest wait has shown no work
	Silent         bool          // the service has sent and changed nothing for a Tick after its first answer
	QueuesNothing  bool          // the controls have added no job
}

// New follows a service whose changes show in a window.
func New(s Service, window Window, trials Trials) *Work {
	return &Work{Contract: s.Target().StatedContract(), service: s, window: window, trials: trials}
}

// Hold says that a stage decides on the steps of the service from now on.
func (w *Work) Hold(s Stage) { w.held = &pausedJobs{Work: w, stage: s} }

// Wait waits for the work of an operation whose attempts are over.
func (w *Work) Wait(ctx context.Context, p Purpose, sent Sent) (Completion, error) {
	_, stop := w.service.Watch(ctx)
	defer stop()
	done, err := w.waiterFor(p, sent).Wait(ctx, p, sent)
	if f := w.Profile(); err == nil && f.LosesJobs && f.QueuesNothing && p != WarmUp && !f.JobsPaused && w.window.HasNewJob(ctx) {
		done.Unfinished = cmp.Or(done.Unfinished, w.awaitFreely(ctx, tracker.End{AtLeast: unseenJob}).Unfinished)
	}
	return done, err
}

func (w *Work) waiterFor(p Purpose, sent Sent) Waiter {
	switch {
	case p == Load && sent.Traffic != nil:
		return traffic{w}
	case p == Load:
		return load{w}
	case p == Reference:
		return reference{w}
	case p != WarmUp && sent.MayNeverEnd:
		return failing{w}
	}
	return w.jobs()
}

// jobWaiter waits for single operations. Their jobs run freely, or they are paused.
type jobWaiter interface {
	Waiter
	// afterSetup waits for the work of setup requests.
	afterSetup(context.Context, Purpose)
	// catchUp waits for the work of an operation that nobody has ended.
	catchUp(ctx context.Context, sinceAnswer time.Duration)
}

func (w *Work) jobs() jobWaiter {
	if w.pausesJobs() {
		return w.held
	}
	return freeJobs{w}
}

func (w *Work) pausesJobs() bool { return w.held != nil && w.held.stage.FollowsWork() }

// Profile returns what is known now. A queue, for example, is known only after its first job.
func (w *Work) Profile() Profile {
	t := w.service.Target()
	f := Profile{
		Background:       w.service.Background(),
		Effects:          target.WithEffects(*t, w.Expected().Effects).Effects(),
		QueuesNothing:    w.Expected().QueuesNothing,
		StatesCompanions: len(t.Companions) > 0,
		CountsCalls:      len(t.CountedCalls()) > 0,
		StepsHeld:        w.held != nil,
		JobsPaused:       w.pausesJobs(),
	}
	w.locked(func() { f.Measured = w.measured })
	return f
}

// Adopt adds a measurement. It shortens no wait.
func (w *Work) Adopt(t Timing) {
	w.locked(func() {
		w.measured.Lag = max(w.measured.Lag, t.Lag)
		w.measured.LateEvidence = w.measured.LateEvidence || t.LateEvidence
		w.measured.LateSteps = w.measured.LateSteps || t.LateSteps
		w.measured.HiddenWorker = w.measured.HiddenWorker || t.HiddenWorker
	})
}

// Expect replaces what is expected.
func (w *Work) Expect(e Expected) { w.locked(func() { w.expected = e }) }

// Expected returns what Expect has set, and what a Reference has shown since.
func (w *Work) Expected() (e Expected) {
	w.locked(func() { e = w.expected })
	return e
}

func (w *Work) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

// awaitFreely lets the jobs run by themselves, and waits for their queues and for the other signs of an end.
func (w *Work) awaitFreely(ctx context.Context, end tracker.End) Completion {
	w.resumeJobs()
	working, stop := w.service.Watch(ctx)
	defer stop()
	end.Queues = attendedQueues{w.service, working}
	seen, _ := end.Await(ctx) // the caller asks ctx
	if seen.Queued > 0 {
		return Completion{Unfinished: ErrQueued}
	}
	return Completion{}
}

// attendedQueues are awaited only as long as their workers stay up.
type attendedQueues struct {
	tracker.Queues
	working context.Context
}

func (q attendedQueues) AwaitConsumers(ctx context.Context) (left int) {
	left = q.Queues.AwaitConsumers(q.working)
	if q.working.Err() != nil && ctx.Err() == nil { // a count that was cut short shows no job
		return q.Backlog(ctx)
	}
	return left
}

// hasSent returns a function that reports whether the service has sent something since its last call.
func (w *Work) hasSent() func() bool {
	sent := w.service.Sent()
	return func() bool {
		before := sent
		sent = w.service.Sent()
		return sent != before
	}
}

func (w *Work) resumeJobs() {
	if w.held != nil {
		w.held.stage.ResumeJobs()
	}
}
