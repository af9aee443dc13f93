package effect

// MayLeaveWork reports whether an execution leaves something that a worker can take up: a message, a key that lasts,
// or new rows in a second table, as in an outbox. A claim and a stored answer do not count.
func (m *Model) MayLeaveWork() bool {
	if !m.usable() {
		return false
	}
	tables := map[string]bool{}
	for _, a := range m.changesOfExecutions() {
		switch store := m.stores[a.Table]; {
		case store == Messages:
			return true
		case !store.holdsRows(), m.expires[a.Table], m.keepsAnswers(a.Table):
		case store.HoldsKeys():
			return true
		case a.quantity == added && !m.holdsOnlyKeys(a.Table):
			tables[a.Table] = true
		}
	}
	return len(tables) > 1
}
