package observe

import (
	"context"
	"maps"
	"slices"
	"sort"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/target"
)

// RecordsOf lists the records of some libraries, each once.
func RecordsOf(uses []joblib.Use) (records []effect.JobRecord) {
	for _, use := range uses {
		for _, r := range use.OwnRecords() {
			if !slices.ContainsFunc(records, func(old effect.JobRecord) bool { return old.Name == r.Name }) {
				records = append(records, effect.JobRecord{Library: use.Name, Name: r.Name, With: r.With})
			}
		}
	}
	return records
}

// noteJobs adds to the facts what is known of the job libraries of the service.
func (o *Observer) noteJobs() {
	jobs := o.bed.Attached().Jobs
	if records := RecordsOf(jobs.Uses()); len(records) > len(o.facts.Declared.JobRecords) {
		o.Update(func(f *effect.Facts) { f.Declared.Deferred, f.Declared.JobRecords = true, records })
	}
	gaps := jobs.Gaps()
	for _, queue := range gaps.Unattended {
		o.LeaveOpen(effect.Place{Table: queue}, "No worker took the jobs of the "+queue+", so their work was not tested. "+
			"Add the worker to the target file, such as "+o.workerLine()+". With replicas: 2, its jobs can overlap.",
			"these jobs need no test")
	}
	for _, queue := range gaps.Later {
		o.NotChecked(duty.DelayedWork(queue))
	}
	for _, library := range gaps.Counted {
		o.noteGap(duty.Gap{Obstacle: duty.CountedAsWork, At: library})
	}
	for _, library := range gaps.Unsupported {
		o.noteGap(duty.Gap{Obstacle: duty.Undescribed, At: library})
	}
	for _, why := range gaps.Errors {
		o.Missing(why + ". Correct it under job_libraries")
	}
}

// JobsGivenUp counts the jobs that their library has given up since the window was opened.
func (o *Observer) JobsGivenUp(ctx context.Context) int {
	jobs, announced := o.bed.Attached().Jobs, 0
	if messages := jobs.FailureMessages(); len(messages) > 0 {
		for _, c := range o.window(ctx, effect.Tested).Changes {
			if slices.Contains(messages, c.Table) {
				announced++
			}
		}
	}
	return max(announced, jobs.Failed()-o.failedJobs)
}

// AllowForFailedJobs counts the operations of a window with faults, after which a library has given up some jobs.
func (o *Observer) AllowForFailedJobs(w effect.Window, givenUp int) effect.Operations {
	if givenUp == 0 || !o.Model().Lacks(w) {
		return w.Operations
	}
	o.NoteLostJob("After a fault, " + o.bed.Attached().Jobs.Names() + " gave up a job. " +
		"Its request had succeeded, and its work is missing. Give the job more attempts.")
	return w.GivingUp(givenUp)
}

// AllowForLostJobs counts the operations of traffic whose faults may have struck a library that loses jobs by design.
func (o *Observer) AllowForLostJobs(traffic effect.Window) effect.Operations {
	name := o.bed.Attached().Jobs.Losing()
	if name == "" {
		return traffic.Operations
	}
	lost := o.Undone(traffic)
	if lost > 0 {
		o.NoteLostJob("After faults under load, the work of a job was missing. " + name + " loses a job that is only in the memory " +
			"of its worker. " + QueueAgain)
	}
	return traffic.GivingUp(lost)
}

// QueueAgain is the advice for jobs that their library loses.
const QueueAgain = "Queue unfinished work again from your database. If the service does so later, write recovers_within."

// NoteLostJob asks whether jobs may be lost, unless the target file says so. It is no violation: somebody may retry such
// jobs by hand, or a timer may queue them again after the test. why is in whole sentences.
func (o *Observer) NoteLostJob(why string) {
	if o.bed.Target.Jobs.MayBe == target.MayBeLost {
		o.NotChecked("the work of jobs that were given up or lost after a fault, as jobs.may_be allows")
		return
	}
	o.LeaveOpen(effect.LostJobs, why, "")
}

// Undone is the smallest number of operations that explains the missing work of traffic.
func (o *Observer) Undone(traffic effect.Window) int {
	all := traffic.Operations
	return sort.Search(all.Done, func(undone int) bool {
		traffic.Operations = all.GivingUp(undone)
		return !o.Model().Lacks(traffic)
	})
}

// NoteQueues adds to the facts what is known of the job libraries and the queues that the service feeds.
func (o *Observer) NoteQueues() {
	o.noteJobs()
	for _, queue := range slices.Sorted(maps.Keys(o.bed.OwnQueues())) {
		if table := effect.MessagesTo + queue; !slices.Contains(o.facts.Declared.OwnQueues, table) {
			o.Update(func(f *effect.Facts) {
				f.Declared.Deferred, f.Declared.OwnQueues = true, append(slices.Clip(f.Declared.OwnQueues), table)
			})
		}
	}
}

// WithoutJobRecords returns a copy of some changes, without what job libraries keep for themselves.
func (o *Observer) WithoutJobRecords(changes []effect.Change) []effect.Change {
	o.noteJobs()
	return slices.DeleteFunc(slices.Clone(changes), o.Model().IsJobRecord)
}

// HasNewJob reports whether a library may have got a job since the window was opened.
func (o *Observer) HasNewJob(ctx context.Context) bool {
	return !o.Active() || slices.ContainsFunc(o.window(ctx, effect.Tested).Changes, func(c effect.Change) bool {
		return c.Store != effect.Messages && o.Model().IsJobRecord(c)
	})
}
