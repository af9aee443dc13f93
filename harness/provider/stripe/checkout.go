package stripe

import (
	"cmp"
	"crypto/rand"
	"maps"
	"time"
)

func sessionRules() rules {
	return rules{
		required: []string{"mode"},
		defaults: object{
			"status": open, "payment_status": "unpaid", "expires_at": time.Now().AddDate(0, 0, 1).Unix(),
			"customer": nil, "payment_intent": nil, "subscription": nil, "client_reference_id": nil,
		},
		create: createSession,
		adopt: func(a *Account, session object, states []string) {
			session["mode"] = "payment"
			createSession(a, session, object{"line_items": []any{object{"price": foreignPrice}}})
			a.note(session, details{lineItems: a.details[session.id()].lineItems, foreign: true})
			if states == nil {
				completeSession(a, session, nil)
			}
		},
		steps: map[string]step{
			"GET":         whenCustomerPays(completeSession, open),
			"POST expire": {do: set(object{"status": "expired", "url": nil}), from: []string{open}},
		},
	}
}

func createSession(a *Account, session, p object) *refusal {
	var items []any
	for _, line := range a.lines(p.list("line_items")) {
		total := line.number("amount")
		items = append(items, object{
			"id": "li_" + rand.Text(), "object": "item", "amount_subtotal": total, "amount_total": total,
			"currency": line["currency"], "price": line["price"], "quantity": line["quantity"], "description": line["description"],
		})
		session["amount_total"], session["currency"] = session.number("amount_total")+total, line["currency"]
	}
	session["amount_subtotal"], session["url"] = session["amount_total"], "https://checkout.invalid/"+session.id()
	giveSecret(session)
	a.note(session, details{params: p, lineItems: items})
	return nil
}

// completeSession does what follows when the customer has filled in the page.
func completeSession(a *Account, session, _ object) *refusal {
	d := a.details[session.id()]
	with := func(name string, own object) object {
		p := object{"customer": session.text("customer")}
		maps.Copy(p, d.params.inner(name))
		maps.Copy(p, own)
		return p
	}
	email := cmp.Or(session.text("customer_email"), "customer@example.test")
	maps.Copy(session, object{"status": "complete", "payment_status": paid, "url": nil, "customer_details": object{"email": email}})
	if session["customer"] == nil && (session["mode"] == "subscription" || session["customer_creation"] == "always") {
		session["customer"] = a.add(customers, object{"email": email}).id()
	}
	switch session["mode"] {
	case "setup":
		setup, _ := a.create(setups, with("setup_intent_data", object{"confirm": "true"}))
		session["setup_intent"], session["payment_status"] = setup["id"], "no_payment_required"
	case "subscription":
		subscription, _ := a.create(subscriptions, with("subscription_data", object{"items": d.params["line_items"]}))
		session["subscription"], session["invoice"] = subscription["id"], subscription["latest_invoice"]
	default:
		intent := a.add(intents, object{"amount": session["amount_total"], "currency": session["currency"]})
		a.note(intent, details{foreign: d.foreign})
		giveSecret(intent)
		confirmIntent(a, intent, with("payment_intent_data", nil))
		session["payment_intent"] = intent.id()
	}
	return nil
}
