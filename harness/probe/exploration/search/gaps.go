package search

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// Gaps lists what the searches so far have met and could not try.
func (x *Searcher) Gaps() []duty.Gap {
	return schedule.AddNew(slices.Clone(x.gaps), x.Observer.Gaps()...)
}

func (x *Searcher) NoteGap(result *schedule.Result, g duty.Gap) {
	x.gaps = schedule.AddNew(x.gaps, g)
	result.NotChecked = schedule.AddNew(result.NotChecked, g.String())
}
