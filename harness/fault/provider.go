package fault

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/payment"
)

var onlyProvider = []Target{PaymentProvider}

var errNoProvider = errors.New("provider: there is none in this run")

// onProvider makes the injector of a kind that changes how the provider treats calls.
func onProvider(of func(Spec) payment.Behaviour) func(Spec, System) (Injector, error) {
	return func(s Spec, w System) (Injector, error) {
		if w.Provider == nil {
			return nil, errNoProvider
		}
		return &providerInjector{provider: w.Provider, fault: of(s)}, nil
	}
}

type providerInjector struct {
	provider      Provider
	fault, usual  payment.Behaviour
	before, after int64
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
