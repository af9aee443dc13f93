package seal

// Visits counts the connections to the port of a server that other processes of the service have opened since its start.
// It is 0 for nil.
func (n *Network) Visits() int64 {
	if n == nil {
		return 0
	}
	return n.visits.Load()
}

// noteVisit takes a dial to a port of this space. A server that calls itself is no visitor.
func (s *Space) noteVisit(d *Dial) {
	listener, _ := s.listenedBy.Load(d.Port)
	if s.who.Role == Server && d.Port == s.Port() && listener != d.caller.pid() && s.network.ready.Load() {
		s.network.visits.Add(1)
	}
}
