package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
)

func (r *runner) Client(p Purpose) *service.Client {
	return service.NewClient(r.bed, clientOperations{r, p})
}

// clientOperations implements service.Operations.
type clientOperations struct {
	*runner
	purpose Purpose
}

func (c clientOperations) Begin(ctx context.Context, prepare func(context.Context) error) error {
	if c.purpose == WarmUp { // a client does not end its warm-ups, so no job may be paused for them
		if err := c.setSpeed(WarmUp); err != nil {
			return err
		}
		return c.next(ctx, prepare)
	}
	return c.runner.Begin(ctx, c.purpose, prepare)
}

func (c clientOperations) NoteAnswer() { c.work.NoteAnswer() }
func (c clientOperations) NoteLate()   { c.Adopt(wait.Timing{LateEvidence: true}) }

func (c clientOperations) CheckLateness(seen service.Lateness) string {
	return CheckLateness(c.runner, seen)
}

func (c clientOperations) AwaitEvidence(ctx context.Context, missing func() bool) {
	c.Await(ctx, wait.Evidence(missing))
}
