// Package trigger is how an operation reaches a process of the service: as an HTTP request, or as a message.
//
// Every attempt is sent as an HTTP request to an Entrance, so no probe knows the trigger. The entrance of a server is
// its own port. That of a consumer is a gateway in the harness, which has a broker deliver the message.
package trigger

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Trigger is one way in which operations arrive.
type Trigger struct {
	used func(target.Target) bool
	// Open makes the entrance of a process, before its first start.
	Open func(context.Context, Process) (Entrance, error)
}

// all lists the triggers. The first one that a target uses counts.
var all = []Trigger{message, secureRequest, request}

// Of returns the trigger of a target.
func Of(t target.Target) Trigger {
	for _, trigger := range all {
		if trigger.used(t) {
			return trigger
		}
	}
	return request
}

// Process is a process of the service, with what surrounds it.
type Process struct {
	*target.Replica
	Target target.Target
	Stores *store.Set
}

// Entrance takes the attempts for one process.
type Entrance interface {
	// URL is the base URL. It is known once the process has started.
	URL() string
	// Premature reports whether the process was seen to acknowledge or publish before its work was committed.
	Premature() bool
	Close() error
}

var request = Trigger{
	used: func(t target.Target) bool { return !t.Consumes() },
	Open: func(_ context.Context, p Process) (Entrance, error) { return port{p.Replica}, nil },
}

// port is the entrance of an HTTP server.
type port struct{ *target.Replica }

func (port) Premature() bool { return false }
func (port) Close() error    { return nil }
