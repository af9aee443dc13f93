package exploration

import (
	"cmp"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Jobs wait during a schedule of requests. If two duplicates have written two payouts by then, and the passed schedules
// or the controls only one, no worker has caused that. Such a finding stands whatever the test has guessed about the workers.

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
	return countChanges(x.ops.Changes(ctx).Changes)
}

// fewestOfExecutions counts the changes of the fresh controls with their jobs. No request alone makes more.
func (x *system) fewestOfExecutions() (fewest changeCounts) {
	for _, w := range x.ops.Observer().Facts().Controls {
		if w.Kind != effect.Fresh {
			continue
		}
		counts := countChanges(w.Changes)
		if fewest == nil {
			fewest = counts
		}
		for table, n := range fewest {
			fewest[table] = min(n, counts[table])
		}
	}
	return fewest
}

func countChanges(changes []effect.Change) changeCounts {
	counts := changeCounts{}
	for _, c := range changes {
		counts[c.TableName()]++
	}
	return counts
}

// note takes the counts of a schedule with its violations. ofControls stands in until a schedule has passed.
func (b *beforeJobs) note(counts changeCounts, violated []schedule.Violation, ofControls func() changeCounts) {
	if counts == nil {
		return
	}
	if len(violated) == 0 {
		b.notePassed(counts)
	}
	usual := b.passed
	if usual == nil {
		usual = ofControls()
	}
	isMore := func(r history.Row) bool {
		table := cmp.Or(r.In, r.Table)
		return usual[table] > 0 && counts[table] > usual[table]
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
