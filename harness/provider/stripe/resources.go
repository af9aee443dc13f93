package stripe

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"
)

// resource is one kind of object.
type resource struct {
	path, name, prefix string
}

var (
	intents       = resource{"/v1/payment_intents", "payment_intent", "pi_"}
	charges       = resource{"/v1/charges", "charge", "ch_"}
	refunds       = resource{"/v1/refunds", "refund", "re_"}
	sessions      = resource{"/v1/checkout/sessions", "checkout.session", "cs_test_"}
	customers     = resource{"/v1/customers", "customer", "cus_"}
	methods       = resource{"/v1/payment_methods", "payment_method", "pm_"}
	setups        = resource{"/v1/setup_intents", "setup_intent", "seti_"}
	transfers     = resource{"/v1/transfers", "transfer", "tr_"}
	reversals     = resource{"/v1/reversals", "transfer_reversal", "trr_"} // only below a transfer
	payouts       = resource{"/v1/payouts", "payout", "po_"}
	invoices      = resource{"/v1/invoices", "invoice", "in_"}
	invoiceItems  = resource{"/v1/invoiceitems", "invoiceitem", "ii_"}
	subscriptions = resource{"/v1/subscriptions", "subscription", "sub_"}
	subscribed    = resource{"/v1/subscription_items", "subscription_item", "si_"}
	prices        = resource{"/v1/prices", "price", "price_"}
	products      = resource{"/v1/products", "product", "prod_"}
	accounts      = resource{"/v1/accounts", "account", "acct_"}
	portals       = resource{"/v1/billing_portal/sessions", "billing_portal.session", "bps_"}
	balances      = resource{"/v1/balance_transactions", "balance_transaction", "txn_"}
	events        = resource{"/v1/events", "event", "evt_"}
	paymentLinks  = resource{"/v1/payment_links", "payment_link", "plink_"}
	accountLinks  = resource{"/v1/account_links", "account_link", plainPrefix}
	ephemeralKeys = resource{"/v1/ephemeral_keys", "ephemeral_key", "ephkey_"}
	meterEvents   = resource{"/v1/billing/meter_events", "billing.meter_event", plainPrefix}

	resources = []resource{
		intents, charges, refunds, sessions, customers, methods, setups, transfers, reversals, payouts, invoices,
		invoiceItems, subscriptions, subscribed, prices, products, accounts, portals, balances, events, paymentLinks,
		accountLinks, ephemeralKeys, meterEvents,
	}
)

// plainPrefix begins the ids of all other resources.
const plainPrefix = "obj_"

// owns reports whether Stripe gives such an id to this resource.
func (r resource) owns(id string) bool {
	return r.prefix != plainPrefix && strings.HasPrefix(id, strings.TrimSuffix(r.prefix, "test_"))
}

// namespaces are the first parts of paths that name no collection.
var namespaces = strings.Fields("apps billing billing_portal checkout climate entitlements financial_connections " +
	"forwarding identity issuing radar reporting sigma tax terminal test_helpers treasury")

// resourceAt returns the resource of a path, and the parts of the path below it.
func resourceAt(path string) (r resource, rest []string, found bool) {
	path, found = strings.CutPrefix(path, "/v1/")
	parts, n := strings.Split(strings.TrimSuffix(path, "/"), "/"), 1
	if len(parts) > 1 && slices.Contains(namespaces, parts[0]) {
		n = 2
	}
	collection := strings.Join(parts[:n], "/")
	return resourceCalled(collection), parts[n:], found && strings.HasSuffix(collection, "s")
}

func resourceCalled(collection string) resource {
	path := "/v1/" + collection
	if i := slices.IndexFunc(resources, func(r resource) bool { return r.path == path }); i >= 0 {
		return resources[i]
	}
	return resource{path, strings.ReplaceAll(strings.TrimSuffix(collection, "s"), "/", "."), plainPrefix}
}

// change applies the parameters of a call to an object.
type change func(a *Account, o, p object) *refusal

// step is a call about one object.
type step struct {
	do   change
	from []string // the states that allow it; nil for all
	code string   // of the refusal in any other state
}

// rules are what a resource has beyond a plain object.
type rules struct {
	required []string // parameters of the call that creates one
	defaults object
	create   change
	adopt    func(a *Account, o object, states []string) // see Account.findIn
	steps    map[string]step                             // by method and verb, such as "POST confirm"
}

func rulesOf(r resource) rules {
	switch r {
	case intents:
		return intentRules()
	case charges:
		return chargeRules()
	case refunds:
		return rules{defaults: object{"status": succeeded}, create: createRefund, adopt: adoptAmount}
	case sessions:
		return sessionRules()
	case customers:
		return customerRules()
	case methods:
		return methodRules()
	case setups:
		return setupRules()
	case transfers:
		return transferRules()
	case reversals:
		return rules{required: []string{"transfer"}, create: createReversal}
	case payouts:
		return payoutRules()
	case invoices:
		return invoiceRules()
	case invoiceItems:
		return rules{required: []string{"customer"}, create: createInvoiceItem}
	case subscriptions:
		return subscriptionRules()
	case prices:
		return priceRules()
	case products:
		return rules{defaults: object{"active": true}}
	case accounts:
		return rules{defaults: object{"charges_enabled": true, "payouts_enabled": true, "details_submitted": true}}
	case portals:
		return rules{defaults: object{"url": "https://billing.invalid/"}}
	case balances:
		return rules{defaults: object{"type": "charge", "status": "available", "fee": int64(0)}, adopt: adoptAmount}
	case events:
		return rules{adopt: adoptEvent}
	case paymentLinks, accountLinks:
		return rules{defaults: object{"active": true, "url": "https://link.invalid/" + rand.Text()}}
	case ephemeralKeys:
		return rules{defaults: object{"secret": "ek_test_" + rand.Text()}}
	case meterEvents:
		return rules{required: []string{"event_name"}, create: createMeterEvent}
	}
	return rules{}
}

// plainSteps retrieve, update and delete any object.
var plainSteps = map[string]step{
	"GET":    {do: set(nil)},
	"POST":   {do: update},
	"DELETE": {do: set(object{"deleted": true})},
}

func update(_ *Account, o, p object) *refusal {
	o.update(p)
	return nil
}

func set(members object) change {
	return func(_ *Account, o, _ object) *refusal {
		maps.Copy(o, members)
		return nil
	}
}

// whenCustomerPays is the retrieval of an object that waits for the customer in some states.
func whenCustomerPays(complete change, waiting ...string) step {
	return step{do: func(a *Account, o, _ object) *refusal {
		if a.CustomerPays && slices.Contains(waiting, o.text("status")) {
			return complete(a, o, nil)
		}
		return nil
	}}
}

func adoptAmount(_ *Account, o object, _ []string) {
	o["amount"], o["currency"] = foreignAmount, foreignCurrency
}
