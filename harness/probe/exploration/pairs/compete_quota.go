package pairs

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/target"
)

// checkQuota shows that earlier stages have left the data with which the main request does its work. It returns
// the last trial of that request, if it has needed one.
func (r *trialRunner) checkQuota(ctx context.Context) (end compete.Result, err error) {
	c := r.x.combination
	if c.x.InTurn && target.UsesChoices(c.x.Bed.Target) { // then its requests are not alike
		return end, nil
	}
	measure.CheckQuotaBy(c.x.Ops, func() []effect.Change {
		end, err = r.Run(ctx, compete.Trial{Order: []int{0}})
		if err != nil || !end.Answers[0].IsSuccess() {
			return nil
		}
		return slices.Concat(c.captured, changesIn(c.undone))
	})
	return end, err
}

// changesIn joins the two states of each updated row.
func changesIn(rows compete.Changes) (changes []effect.Change) {
	before := map[string][]byte{}
	for old := range rows.Updates {
		before[compete.RowID(old)] = old.Row
	}
	for _, row := range rows {
		if row.Added {
			changes = append(changes, effect.Change{Table: row.Table, Old: before[compete.RowID(row)], New: row.Row})
		} else if before[compete.RowID(row)] == nil {
			changes = append(changes, effect.Change{Table: row.Table, Old: row.Row})
		}
	}
	return changes
}
