package operation

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
)

// Client returns a client for single requests. Each of its new keys begins an operation with a purpose.
func (r *Runner) Client(p Purpose) *service.Client {
	return service.NewClient(r.bed, clientOperations{r, p})
}

// clientOperations implements service.Operations.
type clientOperations struct {
	*Runner
	purpose Purpose
}

func (c clientOperations) Begin(ctx context.Context, prepare func(context.Context) error) error {
	if c.purpose == WarmUp { // a client does not end its warm-ups, so no job may be paused for them
		if err := c.setSpeed(WarmUp); err != nil {
			return err
		}
		return c.next(ctx, prepare)
	}
	return c.Runner.Begin(ctx, c.purpose, prepare)
}

func (c clientOperations) NoteAnswer() {
	c.note(func(p *progress) {
		p.phase = underWay
		p.answered = time.Now()
	})
}
