package effect

import "slices"

// WorksBesideCalls reports whether an execution does more than call other services and keep its answer.
func (m *Model) WorksBesideCalls() bool {
	return slices.ContainsFunc(m.effects(), func(a aspect) bool { return m.stores[a.Table] != Calls })
}
