package fault

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/idemstorm/idemstorm/harness/target"
)

var anyReplica = []Target{Replica}

// onReplicas makes the injector of a kind that does something to each server that the spec names, at the same time.
func onReplicas(inject, heal func(context.Context, *target.Replica) error) func(Spec, System) (Injector, error) {
	return func(s Spec, w System) (Injector, error) {
		replicas, err := findReplicas(s, w)
		for _, c := range w.Companions {
			if s.Replica == 0 || s.Replica == c.Number {
				replicas = append(replicas, c.Replica)
			}
		}
		return &replicaInjector{
			replicas: replicas,
			inject: func(ctx context.Context, r *target.Replica) error {
				r.KeepDown(true)
				return inject(ctx, r)
			},
			heal: func(ctx context.Context, r *target.Replica) error {
				defer r.KeepDown(false)
				return heal(ctx, r)
			},
		}, err
	}
}

func findReplicas(s Spec, w System) (found []*target.Replica, err error) {
	for _, r := range w.Replicas {
		if s.Replica == 0 || s.Replica == r.Number {
			found = append(found, r)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("nothing to strike: there is no replica %d", s.Replica)
	}
	return found, nil
}

type replicaInjector struct {
	replicas     []*target.Replica
	inject, heal func(context.Context, *target.Replica) error
	struck       int64
}

// Inject implements Injector.
func (s *replicaInjector) Inject(ctx context.Context) error {
	s.struck = int64(len(s.replicas))
	return s.each(ctx, s.inject)
}

// Heal implements Injector. It returns when every server answers again.
func (s *replicaInjector) Heal(ctx context.Context) error { return s.each(ctx, s.heal) }

// Hits implements Injector: processes struck.
func (s *replicaInjector) Hits() int64 { return s.struck }

func (s *replicaInjector) each(ctx context.Context, do func(context.Context, *target.Replica) error) error {
	errs := make([]error, len(s.replicas))
	var wg sync.WaitGroup
	for i, r := range s.replicas {
		wg.Go(func() { errs[i] = do(ctx, r) })
	}
	wg.Wait()
	return errors.Join(errs...)
}
