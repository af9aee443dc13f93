package stripe

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"strings"
)

// The states of payment intents. Other objects have some of them too.
const (
	needsMethod       = "requires_payment_method"
	needsConfirmation = "requires_confirmation"
	needsCapture      = "requires_capture"
	succeeded         = "succeeded"
	canceled          = "canceled"
)

func intentRules() rules {
	const code = "payment_intent_unexpected_state"
	return rules{
		required: []string{"amount", "currency"},
		defaults: object{
			"status": needsMethod, "amount_received": int64(0), "amount_capturable": int64(0), "latest_charge": nil,
			"capture_method": "automatic", "payment_method_types": []any{"card"}, "last_payment_error": nil,
		},
		create: func(a *Account, o, p object) *refusal { return begin(a, o, p, confirmIntent) },
		adopt: func(a *Account, o object, states []string) {
			adoptAmount(a, o, states)
			giveSecret(o)
			if len(states) > 0 && states[0] == needsCapture {
				o["capture_method"] = "manual"
			}
			if len(states) == 0 || states[0] == needsCapture {
				confirmIntent(a, o, nil)
			}
		},
		steps: map[string]step{
			"GET":          whenCustomerPays(confirmIntent, needsMethod),
			"POST":         {do: updateIntent},
			"POST confirm": {confirmIntent, []string{needsMethod, needsConfirmation}, code},
			"POST capture": {captureIntent, []string{needsCapture}, code},
			"POST cancel":  {set(object{"status": canceled}), []string{needsMethod, needsConfirmation, needsCapture}, code},
		},
	}
}

func giveSecret(intent object) { intent["client_secret"] = intent.id() + "_secret_" + rand.Text() }

// begin gives a new payment intent or set-up intent its first state.
func begin(a *Account, intent, p object, confirm change) *refusal {
	giveSecret(intent)
	if p.says("confirm", "true") {
		return confirm(a, intent, nil)
	}
	if intent["payment_method"] != nil {
		intent["status"] = needsConfirmation
	}
	return nil
}

func updateIntent(_ *Account, intent, p object) *refusal {
	status := intent.text("status")
	if p["amount"] != nil && status != needsMethod && status != needsConfirmation {
		return &refusal{Code: "payment_intent_unexpected_state", Param: "amount", Message: "its status is " + status}
	}
	if refused := checkAmount(intents, p, "amount"); refused != nil {
		return refused
	}
	if intent.update(p); status == needsMethod && intent["payment_method"] != nil {
		intent["status"] = needsConfirmation
	}
	return nil
}

// declined refuses the test cards that Stripe declines, such as pm_card_chargeDeclined (https://docs.stripe.com/testing).
func declined(method string) *refusal {
	if !strings.Contains(method, "chargeDeclined") {
		return nil
	}
	return &refusal{
		status: http.StatusPaymentRequired, Type: "card_error", Code: "card_declined", Decline: "generic_decline",
		Message: "the card was declined",
	}
}

func confirmIntent(a *Account, intent, p object) *refusal {
	intent.update(p)
	if refused := declined(intent.text("payment_method")); refused != nil {
		intent["status"], intent["last_payment_error"], intent["payment_method"] = needsMethod, *refused, nil
		refused.Intent = intent
		return refused
	}
	intent["payment_method"] = cmp.Or(intent.text("payment_method"), methods.prefix+rand.Text())
	charge := a.add(charges, intent.only("amount", "currency", "customer", "description", "metadata", "payment_method"))
	a.note(charge, a.details[intent.id()])
	charge["payment_intent"] = intent.id()
	maps.Copy(intent, object{
		"status": needsCapture, "amount_capturable": intent["amount"], "latest_charge": charge.id(), "last_payment_error": nil,
	})
	if intent["capture_method"] == "manual" {
		return nil
	}
	return captureCharge(a, charge, nil)
}

func captureIntent(a *Account, intent, p object) *refusal {
	return captureCharge(a, a.objects[intent.text("latest_charge")], object{"amount": p["amount_to_capture"]})
}

func chargeRules() rules {
	return rules{
		required: []string{"amount", "currency"},
		defaults: object{
			"status": succeeded, "paid": true, "captured": false, "refunded": false, "disputed": false,
			"amount_captured": int64(0), "amount_refunded": int64(0), "payment_intent": nil,
			"payment_method_details": object{"type": "card", "card": testCard()},
		},
		create: func(a *Account, charge, p object) *refusal {
			if refused := declined(p.text("source")); refused != nil {
				charge["status"], charge["paid"] = "failed", false
				return refused
			}
			if p.says("capture", "false") {
				return nil
			}
			return captureCharge(a, charge, nil)
		},
		adopt: func(a *Account, charge object, states []string) {
			if adoptAmount(a, charge, states); states == nil {
				captureCharge(a, charge, nil)
			}
		},
		steps: map[string]step{"POST capture": {do: captureCharge, from: []string{succeeded}}},
	}
}

// part is the amount that a call asks for, or all that is left of an object.
func (a *Account) part(of object, left int64, p object) (int64, *refusal) {
	if refused := checkAmount(charges, p, "amount"); refused != nil {
		return 0, refused
	}
	amount := cmp.Or(p.number("amount"), left)
	if a.details[of.id()].foreign && p["amount"] != nil && amount >= left { // its true amount may be any
		of["amount"] = of.number("amount") + amount
		if of["captured"] == true {
			of["amount_captured"] = of["amount"]
		}
	} else if amount > left {
		return 0, &refusal{Code: "amount_too_large", Param: "amount", Message: fmt.Sprintf("only %d is left", left)}
	}
	return amount, nil
}

func captureCharge(a *Account, charge, p object) *refusal {
	if charge["captured"] == true {
		return &refusal{Code: "charge_already_captured", Message: "the charge has been captured"}
	}
	amount, refused := a.part(charge, charge.number("amount"), p)
	if refused != nil {
		return refused
	}
	charge["captured"], charge["amount_captured"] = true, amount
	charge["balance_transaction"] = a.add(balances, object{"amount": amount, "net": amount, "currency": charge["currency"], "source": charge.id()}).id()
	if intent := a.objects[charge.text("payment_intent")]; intent != nil {
		intent["status"], intent["amount_received"], intent["amount_capturable"] = succeeded, amount, int64(0)
	}
	return nil
}

// createRefund never returns more than was paid. So a second full refund is refused, and a second partial one is not.
func createRefund(a *Account, refund, p object) *refusal {
	id := p.text("charge")
	if id == "" {
		if p.text("payment_intent") == "" {
			return missing("charge or payment_intent")
		}
		intent, refused := a.find(intents, p.text("payment_intent"))
		if refused != nil {
			return refused
		}
		if id = intent.text("latest_charge"); intent["status"] != succeeded {
			return &refusal{Message: "the payment intent has no successful charge"}
		}
	}
	charge, refused := a.find(charges, id)
	if refused != nil {
		return refused
	}
	if charge["refunded"] == true {
		return &refusal{Code: "charge_already_refunded", Message: "nothing of the charge is left"}
	}
	paid := func() int64 { return cmp.Or(charge.number("amount_captured"), charge.number("amount")) }
	returned := charge.number("amount_refunded")
	amount, refused := a.part(charge, paid()-returned, p)
	if refused != nil {
		return refused
	}
	charge["amount_refunded"], charge["refunded"] = returned+amount, returned+amount == paid()
	maps.Copy(refund, charge.only("currency", "payment_intent"))
	refund["amount"], refund["charge"] = amount, id
	return nil
}
