package preflight

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// refusal is what was seen of a request under a fresh key that did not get through.
type refusal struct {
	target       target.Target
	base         string
	answer       service.Answer // zero if err is set
	err          error          // the request, or its setup, got no usable answer
	inSetup      bool
	keyless      bool // it had no key
	afterSuccess bool // the same request has succeeded under another key

	servesTLS             bool
	wasLoading            bool        // the process had opened its port, and began to answer only later
	storeError, failedSQL string      // the last error of the database, and its statement
	missing               store.Draft // a row that the request has not found
	gotInventedAnswer     bool        // from a host that the target file does not describe
	logged                string      // the last error that the servers have logged meanwhile
}

// isUnanswered reports whether a request or its setup got no answer. r may be nil.
func (r *refusal) isUnanswered() bool {
	return r != nil && r.err != nil && !errors.As(r.err, new(interface{ SetupStep() int }))
}

// sentSQL watches the statements of the servers.
type sentSQL struct {
	mu                   sync.Mutex
	steps                []store.EndedStep
	lastError, failedSQL string
	aborted              bool // the transaction of that error goes on, so further errors only follow from it
}

func (s *sentSQL) follow(r *store.Route) step.Controller {
	if r.Process <= 0 || !r.To.Driver.SQL {
		return nil
	}
	return s
}

func (*sentSQL) Passive() {}

func (*sentSQL) Decide(context.Context, *step.Step) wire.Action { return wire.Action{} }

func (s *sentSQL) Ended(ended *step.Step, o step.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.steps = append(s.steps, store.EndedStep{Step: ended, Outcome: o})
	if o.Code != "" && !s.aborted {
		s.lastError, s.failedSQL = cmp.Or(o.Message, "error "+o.Code), ended.SQL
	}
	s.aborted = o.Code != "" && ended.Began
}
