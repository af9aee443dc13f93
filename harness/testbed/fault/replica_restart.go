package fault

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/target"
)

// replicaRestart restarts the servers as a deployment does. The fault ends when the last server is back, even if that takes longer than its
// planned time.
var replicaRestart = Kind{
	Name:  "replica-restart",
	Story: "server processes are stopped properly (SIGTERM) and started again, one after the other",
	Sees:  "refused connections for a moment; requests in progress are answered first",
	Holds: "no request in progress is lost",
	On:    anyReplica,
	Injector: func(s Spec, w System) (Injector, error) {
		replicas, err := findReplicas(s, w)
		return &restartInjector{replicas: replicas, done: make(chan struct{})}, err
	},
}

type restartInjector struct {
	replicas  []*target.Replica
	begun     bool
	done      chan struct{} // closed when all were restarted
	err       error         // read after done
	restarted int64         // read after done
}

// Inject implements Injector. It starts the restarts and does not wait for them.
func (s *restartInjector) Inject(ctx context.Context) error {
	s.begun = true
	ctx = context.WithoutCancel(ctx) // also an interrupted run starts the server that it has stopped
	go func() {
		defer close(s.done)
		for _, r := range s.replicas {
			r.KeepDown(true)
			err := r.Stop(ctx)
			if err != nil {
				err = fmt.Errorf("stop replica %d: %w", r.Number, err)
			} else {
				err = r.Start(ctx)
			}
			r.KeepDown(false)
			if err != nil {
				s.err = errors.Join(s.err, err)
				continue
			}
			s.restarted++
		}
	}()
	return nil
}

// Heal implements Injector. Its wait is bounded because stopping and starting are.
func (s *restartInjector) Heal(context.Context) error {
	if !s.begun {
		return nil
	}
	<-s.done
	return s.err
}

// Hits implements Injector: processes restarted. It is read after Heal.
func (s *restartInjector) Hits() int64 { return s.restarted }
