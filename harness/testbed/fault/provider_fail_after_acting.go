package fault

import "github.com/idemstorm/idemstorm/harness/provider/payment"

// providerFailAfterActing makes the charge and reports a failure.
var providerFailAfterActing = Kind{
	Name:  "provider-fail-after-acting",
	Story: "other services, such as the payment provider, execute the calls, but answer some of them with 500",
	Sees:  "5xx for a checkout whose payment was made",
	Holds: "a retry sends the same key to the provider, so there is only one payment",
	On:    onlyProvider,
	Injector: onProvider(func(s Spec) payment.Behaviour {
		return payment.Behaviour{DelayMillis: s.Delay.Milliseconds(), FailRate: s.shareOrAll(), FailAfterActing: true}
	}),
}
