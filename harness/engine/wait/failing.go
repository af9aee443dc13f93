package wait

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// failing waits for jobs that may fail for ever. Their queues get only as long as the latest work takes.
type failing struct{ *Work }

func (w failing) Wait(ctx context.Context, p Purpose, _ Sent) (Completion, error) {
	waiting, cancel := context.WithTimeout(ctx, Latest)
	defer cancel()
	w.awaitFreely(waiting, tracker.End{})
	return Completion{}, service.Pause(ctx, w.Profile().silence(p))
}
