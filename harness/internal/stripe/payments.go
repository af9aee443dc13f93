package stripe

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"
	"strconv"
)

// The states of a payment intent.
const (
	needsMethod       = "requires_payment_method"
	needsConfirmation = "requires_confirmation"
	needsCapture      = "requires_capture"
	succeeded         = "succeeded"
)

func missing(name string) *refusal {
	return &refusal{code: "parameter_missing", message: name + " is missing"}
}

// amountOf reads the amount of a call that needs one, and other parameters.
func amountOf(form url.Values, required ...string) (int64, *refusal) {
	for _, name := range append(required, "amount") {
		if form.Get(name) == "" {
			return 0, missing(name)
		}
	}
	amount, err := strconv.ParseInt(form.Get("amount"), 10, 64)
	if err != nil || amount <= 0 {
		return 0, &refusal{code: "parameter_invalid_integer", message: "amount must be a positive whole number"}
	}
	return amount, nil
}

func (a *account) createCharge(_ string, form url.Values) (object, *refusal) {
	amount, refused := amountOf(form, "currency")
	if refused != nil {
		return nil, refused
	}
	return a.add(charges, paid(amount), form, "currency", "customer", "description"), nil
}

func paid(amount int64) object {
	return object{
		"amount": amount, "amount_captured": amount, "amount_refunded": int64(0),
		"status": succeeded, "paid": true, "captured": true, "refunded": false,
	}
}

func (a *account) createIntent(_ string, form url.Values) (object, *refusal) {
	amount, refused := amountOf(form, "currency")
	if refused != nil {
		return nil, refused
	}
	intent := a.add(intents, object{"amount": amount, "amount_received": 0, "status": needsMethod}, form,
		"currency", "customer", "description", "payment_method", "capture_method")
	intent["client_secret"] = fmt.Sprint(intent["id"], "_secret_", rand.Text())
	if form.Get("confirm") == "true" {
		a.confirm(intent)
	} else if form.Has("payment_method") {
		intent["status"] = needsConfirmation
	}
	return intent, nil
}

// step changes a payment intent that is in one of some states.
func (a *account) step(change func(object), from ...any) action {
	return func(id string, _ url.Values) (object, *refusal) {
		intent, refused := a.find(intents, id)
		if refused != nil {
			return nil, refused
		}
		if !slices.Contains(from, intent["status"]) {
			return nil, &refusal{code: "payment_intent_unexpected_state", message: fmt.Sprint("its status is ", intent["status"])}
		}
		change(intent)
		return intent, nil
	}
}

func (a *account) confirm(intent object) {
	if intent["status"] = needsCapture; intent["capture_method"] != "manual" {
		a.capture(intent)
	}
}

func (a *account) capture(intent object) {
	charge := a.add(charges, paid(intent["amount"].(int64)), nil)
	charge["payment_intent"], charge["currency"], charge["metadata"] = intent["id"], intent["currency"], intent["metadata"]
	intent["status"], intent["amount_received"], intent["latest_charge"] = succeeded, intent["amount"], charge["id"]
}

func cancel(intent object) { intent["status"] = "canceled" }

// createRefund never returns more than was paid. So a second full refund is refused, and a second partial one is not.
func (a *account) createRefund(_ string, form url.Values) (object, *refusal) {
	id := cmp.Or(form.Get("charge"), form.Get("payment_intent"))
	if id == "" {
		return nil, missing("charge or payment_intent")
	}
	ofIntent, _ := a.objects[id]["latest_charge"].(string)
	charge, refused := a.find(charges, cmp.Or(ofIntent, id))
	if refused != nil {
		return nil, refused
	}
	returned := charge["amount_refunded"].(int64)
	left := charge["amount"].(int64) - returned
	amount := left
	if form.Has("amount") {
		amount, refused = amountOf(form)
	}
	switch {
	case refused != nil:
		return nil, refused
	case left == 0:
		return nil, &refusal{code: "charge_already_refunded", message: "nothing of the charge is left"}
	case amount > left:
		return nil, &refusal{code: "amount_too_large", message: fmt.Sprintf("only %d of the charge is left", left)}
	}
	charge["amount_refunded"], charge["refunded"] = returned+amount, amount == left
	return a.add(refunds, object{
		"amount": amount, "status": succeeded,
		"charge": charge["id"], "currency": charge["currency"], "payment_intent": charge["payment_intent"],
	}, form, "reason"), nil
}

func (a *account) createSession(_ string, form url.Values) (object, *refusal) {
	if !form.Has("mode") {
		return nil, missing("mode")
	}
	session := a.add(sessions, object{"status": "open", "payment_status": "unpaid"}, form,
		"mode", "customer", "customer_email", "client_reference_id", "success_url", "cancel_url")
	session["url"] = fmt.Sprint("https://checkout.invalid/", session["id"])
	return session, nil
}
