package fault

import "github.com/idemstorm/idemstorm/harness/provider/payment"

// providerFail refuses a share of the charges.
var providerFail = Kind{
	Name:  "provider-fail",
	Story: "other services, such as the payment provider, answer some of the calls with 500 and do nothing",
	Sees:  "5xx for checkouts; a retry gets 409 (previous failed)",
	Holds: "no payment is made, and none is confirmed",
	On:    onlyProvider,
	Injector: onProvider(func(s Spec) payment.Behaviour {
		return payment.Behaviour{DelayMillis: s.Delay.Milliseconds(), FailRate: s.shareOrAll()}
	}),
}
