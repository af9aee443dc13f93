package exploration

import (
	"cmp"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Jobs wait during a schedule of requests. If two duplicates have written two payouts by then, and the passed schedules
// only one, no worker has caused that. Such a finding stands whatever the test has guessed about the workers.

// changeCounts has the number of changes of each table.
type changeCounts map[string]int

// beforeJobs compares the schedules of one exploration at the moment before their jobs run.
type beforeJobs struct {
	passed  changeCounts // the most in a schedule without a violation; nil before the first such schedule
	doubled []string     // the Harms of the violations that the requests have caused alone
}

// countBeforeJobs follows the last step of a schedule. It returns nil unless a worker was only found in the project.
func (x *system) countBeforeJobs(ctx context.Context) changeCounts {
	isFound := func(c target.Companion) bool { return c.Found }
	if !slices.ContainsFunc(x.bed.Target.Companions, isFound) || !x.ops.Traits().JobsWait || !x.ops.Observer().Active() {
		return nil
	}
	counts := changeCounts{}
	for _, c := range x.ops.Changes(ctx).Changes {
		counts[c.TableName()]++
	}
	return counts
}

// note takes the counts of a schedule with its violations.
func (b *beforeJobs) note(counts changeCounts, violated []schedule.Violation) {
	if counts == nil {
		return
	}
	if len(violated) == 0 {
		b.notePassed(counts)
	}
	isMore := func(r history.Row) bool {
		table := cmp.Or(r.In, r.Table)
		return b.passed[table] > 0 && counts[table] > b.passed[table]
	}
	for _, v := range violated {
		if v.Invariant == "at-most-once" && v.Witness != nil && slices.ContainsFunc(v.Witness.Rows, isMore) {
			b.doubled = schedule.AddNew(b.doubled, v.Harms)
		}
	}
}

func (b *beforeJobs) notePassed(counts changeCounts) {
	if b.passed == nil {
		b.passed = changeCounts{}
	}
	for table, n := range counts {
		b.passed[table] = max(b.passed[table], n)
	}
}

// DoubledBeforeJobs reports whether the requests of a schedule have done its worst harm alone. s may be nil.
func DoubledBeforeJobs(x *Exploration, s *schedule.Schedule) bool {
	return s != nil && len(s.Outcome.Violated) > 0 && slices.Contains(x.beforeJobs.doubled, s.Outcome.Violated[0].Harms)
}
