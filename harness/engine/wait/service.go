package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// Service is the running service, as far as a wait looks at it.
type Service interface {
	tracker.Queues
	Target() *target.Target
	Background() Background
	// Watch starts each worker again that exits before stop is called. working ends if one does not stay up.
	Watch(context.Context) (working context.Context, stop func())
	// CalledCompanions counts the companions that answer calls. The other companions are workers.
	CalledCompanions() int
	// LeasesJobs reports whether the job library gives the job of a dead worker to another worker.
	LeasesJobs() bool
	// Redeliver brings back the messages and jobs whose consumers a fault has struck.
	Redeliver(context.Context)
	// HasOpenBatch reports whether a job works off its backlog in one transaction, which shows no effect until it commits.
	HasOpenBatch(ctx context.Context, within time.Duration) bool
	WaitsForLock(context.Context) bool
	// Sent grows whenever the service sends something to a store or another service.
	Sent() int64
}

// Background is what has been seen to work beside the requests.
type Background struct {
	Companions  bool // processes run beside the servers
	OwnQueues   bool // the service consumes queues of a broker that the test does not feed
	FeedsItself bool // it has queues, and each queue shows when its work is done
	JobLibrary  bool
	LosesJobs   bool // that library keeps no record of a running job
}

// Window is the open window of changes. observe.Observer explains the methods without a comment.
type Window interface {
	// Changes returns what the window has so far.
	Changes(context.Context) effect.Window
	// CompareSoFar compares those changes with what a number of operations usually change.
	CompareSoFar(context.Context, effect.Operations) effect.Comparison
	// MarkStale says that the window has changes that the next control must not count.
	MarkStale()

	Active() bool
	ReadsInFull() bool
	Busy(context.Context) bool
	HasNewJob(context.Context) bool
	Lacks(ctx context.Context, executions int) bool
	Missing(why string)
	Leases(context.Context) []effect.Lease
	EndLeases(context.Context, []effect.Lease)
}

// Stage holds the steps of jobs. explore.Stage explains the methods.
type Stage interface {
	FollowsWork() bool
	OnlyConsumes() bool
	Jobs() []*explore.Job
	ActingProcess() *explore.Process
	RunJobs(context.Context, explore.Wait) explore.Work
	ResumeJobs() bool
	SkippingRestarts(deadline *time.Time) (skip func())
}

// Trials tells which kind of trial runs.
type Trials interface {
	// Confirming is true for the repetition of a finding, which gets more time.
	Confirming() bool
	// HasConfirmedPlace is true once a place has differed twice. Missing work then gets less time.
	HasConfirmedPlace() bool
	// Pinned is true for different requests, whose jobs need not write what they usually write.
	Pinned() bool
}
