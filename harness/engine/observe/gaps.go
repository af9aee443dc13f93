package observe

import (
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// Gaps lists the work that no stage can try. o may be nil.
func (o *Observer) Gaps() []duty.Gap {
	if o == nil {
		return nil
	}
	return o.gaps
}

func (o *Observer) noteGap(g duty.Gap) {
	o.gaps = schedule.AddNew(o.gaps, g)
	o.NotChecked(g.String())
}
