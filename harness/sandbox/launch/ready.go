package launch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// readyWithin bounds one start. Large frameworks take long on a busy machine.
const readyWithin = 2 * time.Minute

// poll is process.Poll that also ends when the server has died below a watcher.
func (w *startWatch) poll(ctx context.Context, proc *process.Process, isReady func() bool) error {
	hasFailed := false
	err := process.Poll(ctx, proc.Exited(), func() bool {
		if isReady() {
			return true
		}
		hasFailed = w.hasFailed(proc.PID())
		return hasFailed
	})
	if hasFailed {
		return fmt.Errorf("%w: %w", process.ErrNotReady, process.ErrExited)
	}
	return err
}

func (c *Child) awaitReady(ctx context.Context, proc *process.Process, watch *startWatch) error {
	if c.spec.Readiness != nil && c.spec.Readiness() != nil {
		return c.await(ctx, c.spec.Readiness(), proc, watch)
	}
	for s := c.spec; ; {
		soon, stop := context.WithTimeout(ctx, c.site.patience())
		err := watch.poll(soon, proc, func() bool { return c.answers(ctx) })
		stop()
		if err == nil {
			c.site.noteReady()
			return nil
		}
		if errors.Is(err, process.ErrExited) || ctx.Err() != nil {
			return fmt.Errorf("replica %d: %w: nothing answered %s on port %d, which it got as %s; %s",
				s.Number, err, s.Ready, c.site.port(), s.PortEnv, process.End(watch.log))
		}
		if err := c.site.findPort(ctx, proc); err != nil {
			return err
		}
	}
}

func (c *Child) await(ctx context.Context, r Readiness, proc *process.Process, watch *startWatch) error {
	for wasHopeless := false; ; {
		soon, stop := context.WithTimeout(ctx, portWithin/2)
		err := watch.poll(soon, proc, r.Ready)
		if stop(); err == nil {
			return nil
		}
		why, hopeless := r.Missing()
		if errors.Is(err, process.ErrExited) {
			return fmt.Errorf("replica %d: %w; %s", c.spec.Number, err, process.End(watch.log))
		}
		if hopeless && wasHopeless || ctx.Err() != nil {
			return fmt.Errorf("replica %d: %w: %s; %s", c.spec.Number, process.ErrNotReady, why, process.End(watch.log))
		}
		wasHopeless = hopeless
	}
}

func (c *Child) answers(ctx context.Context) bool {
	switch c.spec.Ready {
	case ReadyByPort:
		return c.listens(ctx)
	case ReadyByAnswer:
		return Answers(ctx, c.URL())
	}
	return statusOf(ctx, seal.Client, c.URL()+c.spec.Ready)/100 == 2
}

func (c *Child) listens(ctx context.Context) bool {
	conn, err := seal.DialContext(ctx, "tcp", c.address())
	return err == nil && conn.Close() == nil
}

// serves reports whether a server that was ready still has its port, or a consumer its queue. It sends no request.
func (c *Child) serves() bool {
	if c.spec.Readiness != nil && c.spec.Readiness() != nil {
		return c.spec.Readiness().Ready()
	}
	ctx, cancel := context.WithTimeout(context.Background(), portWithin)
	defer cancel()
	return c.listens(ctx) || ctx.Err() != nil
}

// Answers reports whether a server handles requests. It need not have a page at its base URL.
func Answers(ctx context.Context, base string) bool {
	client := *seal.Client
	client.CheckRedirect = contract.NoRedirects
	status := statusOf(ctx, &client, base+"/")
	return status != 0 && status != http.StatusServiceUnavailable
}

// statusOf is that of the answer to a GET; 0 for none.
func statusOf(ctx context.Context, client *http.Client, url string) int {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}
