package fault

import (
	"net/http"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

// providerGarbled shows what a server makes of a success that it cannot read.
var providerGarbled = Kind{
	Name:  "provider-garbled",
	Story: "other services, such as the payment provider, execute the calls, but a gateway answers some of them with 200 and an HTML page",
	Sees:  "5xx for a checkout whose payment was made",
	Holds: "a retry sends the same key to the provider, so there is only one payment",
	On:    onlyProvider,
	Injector: onProvider(func(s Spec) payment.Behaviour {
		page := payment.Reply{Status: http.StatusOK, ContentType: "text/html", Body: "<h1>One moment, please</h1>"}
		return payment.Behaviour{FailRate: s.shareOrAll(), FailAfterActing: true, Reply: page}
	}),
}
