package record

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// click goes with a request of a person, and with its repetition by a player. Its source reads it after the answer.
type click struct {
	passes bool     // its changes are not looked at
	wanted []string // the work that it did the first time

	route    string
	intent   intent
	kept     string   // the name under which it was kept; "" if it was not
	work     []string // see workOf
	mainWork []string // see mainWorkOf
	crowded  bool     // another request was open too, so its work is not known

	changes []effect.Change // also those that are no work

	saved *Click // nil if it was not written down

	awaitsDocument bool // it is a persisted query that was refused, perhaps only for its unknown hash
}

// lacks lists the wanted work that is not among some. c may be nil.
func (c *click) lacks(work []string) []string {
	if c == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.wanted), func(name string) bool { return slices.Contains(work, name) })
}

// LacksWork reports whether a kept click has done work that some changes lack. A player who misses that work may have
// lost the session, and does not show that something else did it.
func (k *Kept) LacksWork(changes []effect.Change) bool {
	return len(k.click.lacks(workOf(changes))) > 0
}
