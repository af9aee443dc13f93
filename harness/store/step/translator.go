package step

import (
	"context"
	"sync"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Translator is a Controller as the controller of one protocol, whose steps are S and whose outcomes are O.
type Translator[S, O any] struct {
	To       Controller
	Describe func(*S) *Step
	Result   func(*S, *Step, O) Outcome

	underWay sync.Map // the description of each step that has not ended
}

// Decide implements the controller of the protocol.
func (t *Translator[S, O]) Decide(ctx context.Context, native *S) wire.Action {
	s := t.Describe(native)
	t.underWay.Store(native, s)
	return t.To.Decide(ctx, s)
}

// Ended implements the controller of the protocol.
func (t *Translator[S, O]) Ended(native *S, o O) {
	if s, found := t.underWay.LoadAndDelete(native); found {
		t.To.Ended(s.(*Step), t.Result(native, s.(*Step), o))
	}
}
