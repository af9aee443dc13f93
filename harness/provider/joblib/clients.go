package joblib

// NoteClient says whether a kind of process has sent a step of a library. Once it has, it stays a client.
func (t *Tracker) NoteClient(kind string, has bool) {
	t.remember(func(m *Memory) { m.clients[kind] = m.clients[kind] || has })
}

// IsClient returns what NoteClient was told in any testbed of the service.
func (t *Tracker) IsClient(kind string) (is, known bool) {
	t.remember(func(m *Memory) { is, known = m.clients[kind] })
	return is, known
}
