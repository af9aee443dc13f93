package stripe

import (
	"cmp"
	"crypto/rand"
	"time"
)

func customerRules() rules {
	return rules{
		defaults: object{
			"email": nil, "name": nil, "balance": int64(0), "delinquent": false,
			"invoice_settings": object{"default_payment_method": nil},
		},
		create: func(a *Account, customer, p object) *refusal {
			return a.attach(p.text("payment_method"), customer.id())
		},
	}
}

func testCard() object {
	return object{"brand": "visa", "last4": "4242", "exp_month": 12, "exp_year": time.Now().Year() + 2, "funding": "credit"}
}

func methodRules() rules {
	return rules{
		defaults: object{"type": "card", "card": testCard(), "customer": nil, "billing_details": object{}},
		steps: map[string]step{
			"POST attach": {do: func(a *Account, method, p object) *refusal {
				if p.text("customer") == "" {
					return missing("customer")
				}
				return a.attach(method.id(), p.text("customer"))
			}},
			"POST detach": {do: set(object{"customer": nil})},
		},
	}
}

// attach gives a customer a payment method. Many customers may have the same one, such as pm_card_visa.
func (a *Account) attach(id, customer string) *refusal {
	if id == "" || customer == "" {
		return nil
	}
	method, refused := a.find(methods, id)
	if refused != nil || method["customer"] == customer {
		return refused
	}
	if method["customer"] != nil {
		a.add(methods, object{"customer": customer})
		return nil
	}
	if method["customer"] = customer; a.details[id].foreign {
		a.note(method, details{})
		a.listed[methods.name] = append(a.listed[methods.name], method)
	}
	return nil
}

func setupRules() rules {
	const code = "setup_intent_unexpected_state"
	waiting := []string{needsMethod, needsConfirmation}
	return rules{
		defaults: object{"status": needsMethod, "usage": "off_session", "payment_method_types": []any{"card"}},
		create:   func(a *Account, o, p object) *refusal { return begin(a, o, p, confirmSetup) },
		adopt: func(a *Account, o object, states []string) {
			if giveSecret(o); states == nil {
				confirmSetup(a, o, nil)
			}
		},
		steps: map[string]step{
			"GET":          whenCustomerPays(confirmSetup, needsMethod),
			"POST confirm": {confirmSetup, waiting, code},
			"POST cancel":  {set(object{"status": canceled}), waiting, code},
		},
	}
}

func confirmSetup(a *Account, setup, p object) *refusal {
	setup.update(p)
	method := cmp.Or(setup.text("payment_method"), methods.prefix+rand.Text())
	if refused := declined(method); refused != nil {
		return refused
	}
	if refused := a.attach(method, setup.text("customer")); refused != nil {
		return refused
	}
	setup["status"], setup["payment_method"] = succeeded, method
	return nil
}
