package observe

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// noteSessions looks at the whole open window, since a session is written before the answer sets its cookie. The caller
// holds mu.
func (o *Observer) noteSessions() {
	known := o.facts.Declared.Sessions
	all := schedule.AddNew(slices.Clip(known), testbed.Sessions(o.bed).Find(o.pending...)...)
	if len(all) > len(known) {
		o.Update(func(f *effect.Facts) { f.Declared.Sessions = all })
	}
}

// checkSessions asks if executions write records that are set aside as sessions, although no cookie names them. Only a
// control shows that, since a fault may lose the cookie. It takes two in a row: a health check gets a session too.
func (o *Observer) checkSessions(control effect.Window) {
	if control.Kind != effect.Fresh {
		return
	}
	isCompared := func(c effect.Change) bool { return !o.facts.Declared.SetsAside(c) }
	shared := testbed.Sessions(o.bed).Shared(slices.DeleteFunc(slices.Clone(control.Changes), isCompared))
	for _, s := range shared {
		if slices.Contains(o.sharedSessions, s) {
			why := fmt.Sprintf("%s holds sessions, and requests also write records there that no cookie names. "+
				"To compare them, write once: [%s], and test again.", s.Place(), s.Place().Declaration())
			o.LeaveOpen(s.Place(), why, "those records may be lost or repeated")
		}
	}
	o.sharedSessions = shared
}

// WithoutSessions drops the changes of sessions, unless once names them.
func (o *Observer) WithoutSessions(changes []effect.Change) []effect.Change {
	return o.facts.Declared.WithoutSessions(changes)
}
