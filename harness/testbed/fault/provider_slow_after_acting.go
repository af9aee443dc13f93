package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

// providerSlowAfterActing makes the charge at once and delays the reply.
var providerSlowAfterActing = Kind{
	Name:  "provider-slow-after-acting",
	Story: "other services, such as the payment provider, execute the calls immediately, but answer them late (delay)",
	Sees:  "checkouts are answered later; 5xx after the deadline, although the payment was made",
	Holds: "one payment for each key, also if a retry is sent before the answer arrives",
	On:    onlyProvider,
	Injector: onProvider(func(s Spec) payment.Behaviour {
		return payment.Behaviour{ReplyDelayMillis: s.Delay.Milliseconds()}
	}),
	Check: func(s Spec) error {
		if s.Delay <= 0 {
			return errors.New("delay: provider-slow-after-acting needs a positive delay")
		}
		return nil
	},
}
