package service

import (
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// transactions tells the transactions of requests from those of a job that polls. Both begin and end with the same
// statements, and the job sends others too once it finds work. So the first statement inside decides for all of them.
// The zero value is ready.
type transactions struct {
	polls  bool // the idle service begins transactions
	owners map[connection]owner
}

type connection struct {
	route *store.Route
	id    uint64
}

// owner is whose transaction a connection is in.
type owner int

const (
	unknownOwner owner = iota // also outside of a transaction
	undecided                 // it has only begun
	ofRequest
	ofJob
)

// note takes in a step to a SQL database. own says that it may be a request's, and idle that no request is under way.
// It reports whether the step counts for the request, and whether it stands for the beginning of its transaction too.
func (t *transactions) note(route *store.Route, s *step.Step, own, idle bool) (counts, begins bool) {
	if s.Setup {
		return false, false
	}
	if t.owners == nil {
		t.owners = map[connection]owner{}
	}
	conn := connection{route, s.Conn}
	switch {
	case !s.Began && s.Neutral:
		t.owners[conn], t.polls = undecided, t.polls || idle
	case !s.Began:
		delete(t.owners, conn)
	case t.owners[conn] != undecided, s.Neutral:
	case own:
		t.owners[conn], begins = ofRequest, t.polls
	default:
		t.owners[conn] = ofJob
	}
	hidden := t.polls && (t.owners[conn] == undecided || t.owners[conn] == ofJob)
	return own && !hidden, begins
}
