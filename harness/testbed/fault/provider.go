package fault

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

var onlyProvider = []Target{PaymentProvider}

var errNoProvider = errors.New("provider: there is none in this run")

// calledByJobs is a Provider that knows whether the service has workers. They may lag behind the requests.
type calledByJobs interface{ HasWorkers() bool }

// workerCallsWithin bounds the wait for the next call of a worker.
const workerCallsWithin = 20 * time.Second

// onProvider makes the injector of a kind that changes how the provider treats calls.
func onProvider(of func(Spec) payment.Behaviour) func(Spec, System) (Injector, error) {
	return func(s Spec, w System) (Injector, error) {
		if w.Provider == nil {
			return nil, errNoProvider
		}
		patience := w.Target.Effects()
		if jobs, may := w.Provider.(calledByJobs); may && jobs.HasWorkers() {
			patience = max(patience, workerCallsWithin)
		}
		return &providerInjector{provider: w.Provider, fault: of(s), patience: patience}, nil
	}
}

type providerInjector struct {
	provider      Provider
	fault, usual  payment.Behaviour
	before, after int64
	patience      time.Duration // within which a job makes its next call; 0 if requests make the calls
}

// mayMiss implements awaiting. A job makes its next call only after what an earlier fault still holds.
func (s *providerInjector) mayMiss(held time.Duration) (patience time.Duration, hasHit func() bool) {
	if s.patience > 0 {
		patience = s.patience + held
	}
	return patience, func() bool { return s.provider.Calls() != s.before }
}

// Inject implements Injector.
func (s *providerInjector) Inject(context.Context) error {
	s.before, s.usual = s.provider.Calls(), s.provider.Behaviour()
	s.fault.NoDedup = s.usual.NoDedup
	return s.provider.SetBehaviour(s.fault)
}

// Heal implements Injector. Calls in progress keep the fault's behaviour.
func (s *providerInjector) Heal(context.Context) error {
	s.after = s.provider.Calls()
	return s.provider.SetBehaviour(s.usual)
}

// Hits implements Injector: calls received while it lasted.
func (s *providerInjector) Hits() int64 { return s.after - s.before }

// shareOrAll is the spec's share, which is all when it is not given.
func (s Spec) shareOrAll() float64 {
	if s.Share == 0 {
		return 1
	}
	return s.Share
}
