package testbed

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// This file has the cheap proofs of the set-up: the tables exist, the jobs are taken, and mail is sent.

// TablesOfSchema runs the schema of a target without a server process, and lists the tables that exist afterwards.
// known is false if the schema may have created them in a place that cannot be listed.
func TablesOfSchema(ctx context.Context, o Options) (names []string, known bool, _ error) {
	b, err := Prepare(ctx, o)
	if err != nil {
		return nil, false, err
	}
	if database := store.As[store.TableLister](b.SQLStore()); database != nil && b.hasOnlySQLServer() {
		names, known = database.Tables(ctx)
	}
	return names, known, b.Close(ctx)
}

// UntakenJobs names the queues that have no worker so far, and whose jobs have waited for some time. It leaves out
// those that the target file names under not_compared.
func UntakenJobs(b *Testbed, waited time.Duration) []string {
	return slices.DeleteFunc(b.attached.Jobs.Untaken(waited), func(queue string) bool {
		return effect.Place{Table: queue}.In(b.served().NotCompared)
	})
}

// HaveWorkers reports whether a worker has taken a job from each of the queues.
func HaveWorkers(b *Testbed, queues []string) bool {
	return !slices.ContainsFunc(queues, func(queue string) bool { return !b.attached.Jobs.Attended(queue) })
}

const (
	// takesJobWithin is the time in which a worker that rests takes a job. Some poll their queue.
	takesJobWithin = 5 * time.Second
	// workerStartsWithin bounds the wait for a worker that computes, as while it is compiled.
	workerStartsWithin = time.Minute
)

// AwaitWorkers waits until a worker has taken a job from each queue that has jobs. It returns the other queues.
func AwaitWorkers(ctx context.Context, b *Testbed) (untaken []string) {
	const lookEvery = 100 * time.Millisecond
	isBusy := func(r *target.Replica) bool { return r.Running() && seal.IsBusy(r.Process().PID()) }
	b.attached.Jobs.FindAll(ctx)
	for began, rested := time.Now(), time.Duration(0); ; time.Sleep(lookEvery) {
		b.attached.Jobs.Backlog(ctx)
		untaken = UntakenJobs(b, 0)
		if len(untaken) == 0 || rested >= takesJobWithin || time.Since(began) > workerStartsWithin || ctx.Err() != nil {
			return untaken
		}
		if !slices.ContainsFunc(b.Companions, isBusy) {
			rested += lookEvery
		}
	}
}

// NeedsMailWithoutLogin reports whether the service has hung up each time that the mail server offered a log-in.
func NeedsMailWithoutLogin(t target.Target) bool {
	return habit.Own[mailbox.Clients](t).NeedsNoLogin(t.Mail)
}
