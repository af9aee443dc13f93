package observe

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/sessions"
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

// checkSessions asks if executions write records that are set aside as sessions, although no cookie names them. It takes
// two controls in a row: a health check gets a session too.
func (o *Observer) checkSessions(control effect.Window) {
	if control.Kind != effect.Fresh {
		return
	}
	shared := o.findShared(control, sessions.Named)
	for _, s := range shared {
		if slices.Contains(o.sharedSessions, s) {
			o.askAboutShared(s)
		}
	}
	o.sharedSessions = shared
}

// NoteForeignRecords asks about such a record in any operation that has ended, unless it looks like the named ones. If
// answers may have gone unheard, it may be a session with a message about an error.
func (o *Observer) NoteForeignRecords(w effect.Window, allHeard bool) {
	least := sessions.Similar
	if allHeard {
		least = sessions.Alike
	}
	for _, s := range o.findShared(w, least) {
		o.askAboutShared(s)
	}
}

func (o *Observer) findShared(w effect.Window, least sessions.Likeness) []effect.Session {
	if len(o.facts.Declared.Sessions) == 0 {
		return nil
	}
	isCompared := func(c effect.Change) bool { return !o.facts.Declared.SetsAside(c) }
	return testbed.Sessions(o.bed).Shared(slices.DeleteFunc(slices.Clone(w.Changes), isCompared), least)
}

func (o *Observer) askAboutShared(s effect.Session) {
	why := fmt.Sprintf("%s holds sessions, and requests also write records there that no cookie names. "+
		"To compare them, write once: [%s], and test again.", s.Place(), s.Place().Declaration())
	o.LeaveOpen(s.Place(), why, "those records may be lost or repeated")
}

// WithoutSessions drops the changes of sessions, unless once names them.
func (o *Observer) WithoutSessions(changes []effect.Change) []effect.Change {
	return o.facts.Declared.WithoutSessions(changes)
}
