package brokertest

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Repeats is a controller for a process that gets one delivery. It holds that until a store.Repeater has repeated it.
type Repeats struct {
	Held chan struct{} // is closed when the delivery has arrived

	broker   store.Repeater
	delivery *step.Step
	released chan struct{}
}

// NewRepeats returns a controller for a path to a broker.
func NewRepeats(b store.Repeater) *Repeats {
	return &Repeats{Held: make(chan struct{}), broker: b, released: make(chan struct{})}
}

// To repeats the delivery to a process, and then releases it.
func (r *Repeats) To(process int) bool {
	defer close(r.released)
	return r.broker.Repeat(r.delivery, process)
}

// Decide implements step.Controller.
func (r *Repeats) Decide(ctx context.Context, s *step.Step) wire.Action {
	if s.Role == step.Delivers {
		r.delivery = s
		close(r.Held)
		select {
		case <-r.released:
		case <-ctx.Done():
		}
	}
	return wire.Action{}
}

// Ended implements step.Controller.
func (*Repeats) Ended(*step.Step, step.Outcome) {}
