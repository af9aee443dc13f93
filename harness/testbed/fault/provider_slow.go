package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

// providerSlow delays charges; they still succeed.
var providerSlow = Kind{
	Name:  "provider-slow",
	Story: "other services, such as the payment provider, need a long time for each call (delay)",
	Sees:  "checkouts are answered later; 5xx after the deadline",
	Holds: "one payment for each key; orders do not wait for the provider",
	On:    onlyProvider,
	Injector: onProvider(func(s Spec) payment.Behaviour {
		return payment.Behaviour{DelayMillis: s.Delay.Milliseconds()}
	}),
	Check: func(s Spec) error {
		if s.Delay <= 0 {
			return errors.New("delay: provider-slow needs a positive delay")
		}
		return nil
	},
}
