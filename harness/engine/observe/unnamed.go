package observe

import (
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// usesOfUnnamed returns a change for each unnamed address that the service has used since the last look, unless the open
// window has one. It notes what it cannot count. The caller holds mu.
func (o *Observer) usesOfUnnamed() (changes []effect.Change) {
	guard := o.bed.Guard()
	if o.uses == nil {
		o.uses = map[string]int{}
	}
	for _, c := range guard.Unnamed() {
		before, known := o.uses[c.Addr]
		if o.uses[c.Addr] = c.Use.Uses; !known {
			o.noteAddress(c)
		}
		switch {
		case c.Kind != "": // noteAddress has said it all
		case c.Use.Uncounted && c.Use.Open:
			o.noteUncounted(c)
		case c.Use.Uses > before && !uses(o.pending, c.Addr):
			changes = append(changes, effect.Change{Store: effect.Unnamed, Table: c.Addr, New: []byte("{}")})
		}
	}
	if why := guard.Watch().Blind(); why != "" {
		what := "short connections and Unix sockets that the target file does not name, because " + why
		if !slices.Contains(o.facts.NotChecked, what) {
			o.NotChecked(what)
		}
	}
	return changes
}

func uses(changes []effect.Change, addr string) bool {
	return slices.ContainsFunc(changes, func(c effect.Change) bool { return c.Store == effect.Unnamed && c.Table == addr })
}

func (o *Observer) noteAddress(c unnamed.Connection) {
	switch {
	case c.Kind != "" && o.bed.Guard().Stops():
		o.Missing(c.Trespass())
	case c.Kind != "":
		o.noteUse(c.Identity.String() + ", which is not the test's store and gets its load. " + c.Remedy())
	default:
		address := strings.TrimSuffix(c.Addr+" ("+c.Origin()+")", " ()")
		o.noteUse(address + ", which the target file does not name")
		o.Update(func(f *effect.Facts) {
			addresses := map[string]string{c.Addr: c.Origin()}
			maps.Copy(addresses, f.Addresses) // earlier copies of the facts keep theirs
			f.Addresses = addresses
		})
	}
}

// noteUse lists what the service sends to an unnamed address as not checked. Every report of a test shows that line.
func (o *Observer) noteUse(address string) {
	line := verdict.UnnamedUse + address
	o.NotChecked(line)
	unnamed.NoteUse(o.bed.Target, line)
}

// noteUncounted keeps a result from passing, since a repetition may use the connection.
func (o *Observer) noteUncounted(c unnamed.Connection) {
	why := "the service keeps a connection to " + c.Identity.String() + ", and this system does not show whether a " +
		"repetition uses it. Name it under calls or stores" + unnamed.OrAllow("If it may get the load", c)
	if o.bed.Guard().Stops() && !slices.Contains(o.facts.Missing, why) {
		o.Missing(why)
	}
}

// Reached asks about each unnamed address that a repetition among the controls has used. Until the user has answered, no
// load may follow: it would go to that address.
func (o *Observer) Reached() (questions []result.Question) {
	if o == nil || !o.bed.Guard().Stops() {
		return nil
	}
	for _, c := range o.bed.Guard().Unnamed() {
		with, without := map[effect.Kind]int{}, map[effect.Kind]int{}
		for _, w := range o.facts.Controls {
			if uses(w.Changes, c.Addr) {
				with[w.Kind]++
			} else {
				without[w.Kind]++
			}
		}
		byTimer := without[effect.Repetition] > 0 && with[effect.Idle]+with[effect.Late] > 0
		if with[effect.Repetition] > 0 && !byTimer {
			questions = append(questions, c.Question())
		}
	}
	return questions
}

// CheckReached is Reached for a command that has nothing to show without its load.
func (o *Observer) CheckReached() error {
	if questions := o.Reached(); len(questions) > 0 {
		return o.bed.Guard().Misfit(questions[0].String())
	}
	return nil
}
