package observe

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A job that is due after the test is not run early: it may rightly undo its operation, as when it removes an old key.
// So nothing shows whether a second one does harm. This file counts such jobs, and asks about each surplus.

// DelayedJobs is the most that one execution has added to each queue. Nobody changes such a map.
type DelayedJobs map[string]int

// DelayedJobs returns what the controls have shown so far.
func (o *Observer) DelayedJobs() DelayedJobs { return o.delayedJobs }

// ExpectDelayedJobs adds what a further control has shown.
func (o *Observer) ExpectDelayedJobs(more DelayedJobs) {
	most := DelayedJobs{}
	maps.Copy(most, o.delayedJobs)
	for queue, n := range more {
		most[queue] = max(most[queue], n)
	}
	o.delayedJobs = most
}

// CountDelayedJobs is called before a control, and its result after the work of that control.
func (o *Observer) CountDelayedJobs(ctx context.Context, kind effect.Kind) (done func()) {
	if kind != effect.Repetition && kind != effect.Fresh {
		return func() {}
	}
	added := o.bed.Attached().Jobs.WatchLater(ctx)
	return func() {
		more := added()
		if kind == effect.Repetition {
			o.askAboutDelayed(more, "A repeated "+o.bed.Target.Words().Request)
			return
		}
		o.ExpectDelayedJobs(more)
	}
}

// WatchDelayedJobs is called before a race or a fault, and its result with the operations that it has had.
// That is nil if the service queues no such job.
func (o *Observer) WatchDelayedJobs(ctx context.Context) (compare func(effect.Operations)) {
	usual := o.delayedJobs
	if len(usual) == 0 {
		return nil
	}
	added := o.bed.Attached().Jobs.WatchLater(context.WithoutCancel(ctx))
	return func(n effect.Operations) {
		more, executed := added(), n.Done+n.Open+n.Taken+n.Refused+n.Failed
		maps.DeleteFunc(more, func(queue string, jobs int) bool { return usual[queue] == 0 || jobs <= executed*usual[queue] })
		o.askAboutDelayed(more, "In a race or after a fault, a duplicate")
	}
}

func (o *Observer) askAboutDelayed(more map[string]int, who string) {
	for _, queue := range slices.Sorted(maps.Keys(more)) {
		o.LeaveOpen(effect.Place{Table: "delayed jobs of " + queue}, who+" added another job to the "+queue+
			". It is due in more than a minute, so the test did not see whether its work is done twice. "+
			"Queue one job for each operation, or shorten the delay for the test to less than a minute.",
			"a second such job changes nothing")
	}
}
