package fault

import "context"

// providerDown closes the provider's listener and its connections; it keeps its ledger.
var providerDown = Kind{
	Name:  "provider-down",
	Story: "other services, such as the payment provider, refuse connections",
	Sees:  "5xx for checkouts; other endpoints work as usual",
	Holds: "no payment is confirmed that was not made",
	On:    onlyProvider,
	Injector: func(_ Spec, w System) (Injector, error) {
		if w.Provider == nil {
			return nil, errNoProvider
		}
		return &service{
			stop:  func(context.Context) error { return w.Provider.Down() },
			start: w.Provider.Up,
		}, nil
	},
}
