package fault

import (
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// replicaClock changes the clocks of the servers, not that of the database. It blocks no path, so it excuses no error. A server that is restarted
// meanwhile has the right time.
var replicaClock = Kind{
	Name:  "replica-clock",
	Story: "the clock of a server is wrong, ahead or behind, until the fault ends",
	Sees:  "nothing",
	Holds: "only the clock of the database decides what has expired: no request in progress loses its key, and no key is executed again",
	On:    []Target{Clocks},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.Target.CanSetClock() {
			return nil, errors.New("replica-clock: the target file has no admin.clock")
		}
		s.On = Replica
		replicas, err := findReplicas(s, w)
		w.Replicas = replicas
		return &clockInjector{by: s.By.String(), system: w}, err
	},
	Check: func(s Spec) error {
		if s.By == 0 {
			return errors.New("by: replica-clock needs how far the clock is ahead, or, below 0, behind")
		}
		return nil
	},
}

type clockInjector struct {
	by     string
	system System
	set    int64
}

// Inject implements Injector.
func (s *clockInjector) Inject(ctx context.Context) error { return s.setOffset(ctx, s.by) }

// Heal implements Injector.
func (s *clockInjector) Heal(ctx context.Context) error { return s.setOffset(ctx, "0s") }

// Hits implements Injector: how often a clock was set.
func (s *clockInjector) Hits() int64 { return s.set }

func (s *clockInjector) setOffset(ctx context.Context, by string) error {
	ctx, cancel := context.WithTimeout(ctx, clockWithin)
	defer cancel()
	for _, r := range s.system.Replicas {
		if err := s.setClock(ctx, r, by); err != nil {
			return err
		}
		s.set++
	}
	return nil
}

const (
	clockWithin = 25 * time.Second
	clockRetry  = 20 * time.Millisecond
)

// setClock waits for a server that cannot be reached: another fault may be restarting it.
func (s *clockInjector) setClock(ctx context.Context, r *target.Replica, by string) error {
	tick := time.NewTicker(clockRetry)
	defer tick.Stop()
	for {
		err := r.SetClock(ctx, by)
		var unreached *url.Error
		if err == nil || !errors.As(err, &unreached) {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return err
		}
	}
}
