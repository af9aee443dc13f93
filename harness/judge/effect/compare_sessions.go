package effect

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// addDoubledEdits asks about a number in a session that has taken the step of an execution once too often.
func (c *comparer) addDoubledEdits() {
	most := float64(max(1, c.got.Done+c.got.Open+c.got.Failed))
	for _, v := range c.sessions.editsOfExecutions() {
		step, got := c.sessions.of(c.controls.fresh[0])[v].by, c.sessions.of(c.got)[v].by
		varies := slices.ContainsFunc(c.controls.fresh, func(w *measured) bool { return !sameStep(step, c.sessions.of(w)[v].by) })
		if varies || strings.HasSuffix(v.path, evidence.Length) {
			continue
		}
		isID := slices.ContainsFunc(c.got.rows, func(r *row) bool { return r.isNew() && r.id == fmt.Sprint(got) })
		steps := math.Round(got / step)
		if !isID && steps > most && sameStep(got, steps*step) {
			c.result.add(v.difference(Tested, "%s in the client's session moved further than if each request is executed once."))
		}
	}
}
