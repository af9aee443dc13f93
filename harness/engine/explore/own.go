package explore

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// OwnSteps tells the steps of requests from those that a server sends in the background, and from those that set up or test a connection.
// The zero value is ready for IncludesStep.
type OwnSteps struct {
	mu         sync.Mutex // guards the following
	recording  bool
	background []string // forms of what a server sends while it handles no request, such as jobs and heartbeats
}

// Listen starts or ends recording what the server sends in the background. No request may be under way meanwhile.
func (o *OwnSteps) Listen(on bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.recording = on
}

// IncludesStep is for the harness itself. It analyses a step to any store, and tells whether it belongs to a request.
func (o *OwnSteps) IncludesStep(ctx context.Context, s *step.Step) bool {
	if s.Analyse(ctx); s.Setup || s.Role == step.Delivers {
		return false
	}
	form := cmp.Or(s.Keyed, s.Form)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.recording && !s.Neutral { // requests begin and end transactions too, and theirs must be held
		o.background = schedule.AddNew(o.background, form)
	}
	return s.Neutral || !slices.Contains(o.background, form)
}
