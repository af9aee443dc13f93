package stages

import (
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// endsWith reports whether the stages after a final turn are needless. A finding that an expired key may explain waits
// for the variations.
func (a *agenda) endsWith(t *turn) bool {
	if t.endsTest && combined.MayShowExpiry(a.turns[0].Stage, t.Stage) {
		a.advance(probe.Variations, t.index+1)
	}
	if a.explainsFinding(t.index + 1) {
		return a.turns[t.index+1].isFinal()
	}
	return t.endsTest || a.explainsFinding(t.index)
}

// explainsFinding reports whether the n-th stage may explain a finding of the one before, which would end the test.
func (a *agenda) explainsFinding(n int) bool {
	if n == 0 || n >= len(a.plan) || a.plan[n].Name != probe.Variations || a.plan[n].LeftOut != "" {
		return false
	}
	check, search := a.turns[0], a.turns[n-1]
	return check.isFinal() && search.isFinal() && search.endsTest && combined.MayShowExpiry(check.Stage, search.Stage)
}
