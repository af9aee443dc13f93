package stripe

import (
	"cmp"
	"crypto/rand"
	"maps"
	"slices"
	"time"
)

// The states of invoices.
const (
	draft = "draft"
	open  = "open"
	paid  = "paid"
)

// foreignPrice is that of a checkout session or a subscription that the account has not made.
const foreignPrice = "price_unknown"

func priceRules() rules {
	return rules{
		defaults: object{"active": true, "type": "one_time", "recurring": nil},
		create: func(a *Account, price, p object) *refusal {
			if p["recurring"] != nil {
				price["type"] = "recurring"
			}
			if data := p.inner("product_data"); data != nil {
				product, _ := a.create(products, data)
				price["product"] = product["id"]
			}
			return nil
		},
		adopt: func(_ *Account, price object, _ []string) {
			price["unit_amount"], price["currency"], price["product"] = foreignAmount, foreignCurrency, "prod_unknown"
		},
	}
}

// recur makes a price monthly that has no interval.
func recur(price object) {
	if price["recurring"] == nil {
		price["type"], price["recurring"] = "recurring", object{"interval": "month", "interval_count": int64(1), "usage_type": "licensed"}
	}
}

// planOf is a recurring price as older versions of the API show it.
func planOf(price object) object {
	plan := price.only("id", "active", "currency", "product", "metadata")
	maps.Copy(plan, price.inner("recurring"))
	plan["object"], plan["amount"] = "plan", price["unit_amount"]
	return plan
}

// createMeterEvent refuses an identifier that was used.
func createMeterEvent(a *Account, event, p object) *refusal {
	id := cmp.Or(p.text("identifier"), rand.Text())
	if slices.ContainsFunc(a.listed[meterEvents.name], func(earlier object) bool { return earlier["identifier"] == id }) {
		return &refusal{Param: "identifier", Message: "an event already exists with identifier " + id}
	}
	event["identifier"], event["payload"], event["timestamp"] = id, p["payload"], cmp.Or(p.number("timestamp"), time.Now().Unix())
	return nil
}

// lines gives the price, quantity, amount, currency and description of each item in a parameter.
func (a *Account) lines(items []any) (lines []object) {
	for _, item := range items {
		item, _ := item.(object)
		id := cmp.Or(item.text("price"), item.inner("pricing").text("price"), item.text("plan"))
		price, _ := a.find(prices, id)
		if data := item.inner("price_data"); data != nil {
			price, _ = a.create(prices, data)
		}
		if price == nil { // old prices have ids of any form
			price = newObject(prices, id)
			priceRules().adopt(a, price, nil)
		}
		quantity := cmp.Or(item.number("quantity"), 1)
		lines = append(lines, object{
			"price": price, "quantity": quantity, "amount": quantity * price.number("unit_amount"),
			"currency": price["currency"], "description": a.objects[price.text("product")]["name"],
		})
	}
	return lines
}

func invoiceRules() rules {
	return rules{
		required: []string{"customer"},
		defaults: object{
			"status": draft, "collection_method": "charge_automatically", "currency": foreignCurrency, "total": int64(0),
			"subtotal": int64(0), "amount_due": int64(0), "amount_paid": int64(0), "amount_remaining": int64(0),
			"lines": listOf("", nil), "status_transitions": object{"finalized_at": nil, "paid_at": nil, "voided_at": nil},
		},
		create: func(a *Account, invoice, p object) *refusal {
			for _, item := range a.listed[invoiceItems.name] {
				pending := item["invoice"] == nil && item["deleted"] != true && item.text("customer") == p.text("customer")
				if pending && p["pending_invoice_items_behavior"] == "include" {
					item["invoice"] = invoice.id()
					addLine(invoice, item)
				}
			}
			return nil
		},
		adopt: func(a *Account, invoice object, states []string) {
			if addLine(invoice, object{"amount": foreignAmount, "currency": foreignCurrency}); states == nil {
				payInvoice(a, invoice, nil)
			} else if states[0] == open {
				finalize(a, invoice, nil)
			}
		},
		steps: map[string]step{
			"DELETE":                  {set(object{"deleted": true}), []string{draft}, "invoice_not_editable"},
			"POST finalize":           {do: finalize, from: []string{draft}},
			"POST send":               {do: finalize, from: []string{draft, open, paid}},
			"POST pay":                {do: payInvoice, from: []string{draft, open, "uncollectible"}},
			"POST void":               {do: set(object{"status": "void"}), from: []string{open, "uncollectible"}},
			"POST mark_uncollectible": {do: set(object{"status": "uncollectible"}), from: []string{open}},
		},
	}
}

func createInvoiceItem(a *Account, item, p object) *refusal {
	if p["amount"] == nil {
		maps.Copy(item, a.lines([]any{p})[0].only("amount", "currency", "quantity"))
	}
	if p.text("invoice") == "" {
		return nil
	}
	invoice, refused := a.findIn(invoices, p.text("invoice"), []string{draft})
	if refused != nil {
		return refused
	}
	if invoice["status"] != draft {
		return &refusal{Code: "invoice_not_editable", Message: "the invoice is no draft"}
	}
	addLine(invoice, item)
	return nil
}

func addLine(invoice, item object) {
	line := item.only("amount", "currency", "description", "metadata", "period", "price", "quantity")
	line["id"], line["object"] = "il_"+rand.Text(), "line_item"
	invoice["lines"] = listOf(invoices.path+"/"+invoice.id()+"/lines", append(invoice.inner("lines").list("data"), line))
	invoice["currency"] = cmp.Or(item.text("currency"), invoice.text("currency"))
	total := invoice.number("total") + item.number("amount")
	invoice["total"], invoice["subtotal"] = total, total
	invoice["amount_due"], invoice["amount_remaining"] = max(total, 0), max(total, 0)
}

// finalize shows the payment intent both as older and as newer versions of the API do.
func finalize(a *Account, invoice, _ object) *refusal {
	if invoice["status"] != draft {
		return nil
	}
	invoice["status"], invoice["hosted_invoice_url"] = open, "https://invoice.invalid/"+invoice.id()
	noteTransition(invoice, "finalized_at")
	if invoice.number("amount_due") == 0 {
		noteTransition(invoice, "paid_at")
		invoice["status"] = paid
		return nil
	}
	intent := a.add(intents, invoice.only("currency", "customer"))
	giveSecret(intent)
	intent["amount"], invoice["payment_intent"] = invoice["amount_due"], intent.id()
	invoice["confirmation_secret"] = object{"type": "payment_intent", "client_secret": intent["client_secret"]}
	return nil
}

func payInvoice(a *Account, invoice, p object) *refusal {
	finalize(a, invoice, nil)
	if intent := a.objects[invoice.text("payment_intent")]; intent != nil && intent["status"] != succeeded {
		if refused := confirmIntent(a, intent, p.only("payment_method")); refused != nil {
			return refused
		}
	}
	invoice["status"], invoice["amount_paid"], invoice["amount_remaining"] = paid, invoice["amount_due"], int64(0)
	noteTransition(invoice, "paid_at")
	return nil
}

func noteTransition(invoice object, name string) {
	invoice.inner("status_transitions")[name] = time.Now().Unix()
}

func subscriptionRules() rules {
	return rules{
		required: []string{"customer"},
		defaults: object{"status": "active", "cancel_at_period_end": false, "collection_method": "charge_automatically"},
		create:   createSubscription,
		adopt: func(a *Account, subscription object, _ []string) {
			subscription["customer"] = customers.prefix + rand.Text()
			createSubscription(a, subscription, object{"items": []any{object{"price": foreignPrice}}})
		},
		steps: map[string]step{
			"GET": whenCustomerPays(func(a *Account, subscription, _ object) *refusal {
				subscription["status"] = "active"
				return payInvoice(a, a.objects[subscription.text("latest_invoice")], nil)
			}, "incomplete"),
			"DELETE": {
				do:   set(object{"status": canceled, "canceled_at": time.Now().Unix(), "ended_at": time.Now().Unix()}),
				from: []string{"active", "trialing", "incomplete"},
			},
		},
	}
}

// createSubscription bills the first month, whatever the interval of the price is.
func createSubscription(a *Account, subscription, p object) *refusal {
	now := time.Now()
	start, end := now.Unix(), now.AddDate(0, 1, 0).Unix()
	if days := p.number("trial_period_days"); days > 0 {
		subscription["trial_end"] = now.AddDate(0, 0, int(days)).Unix()
	}
	trial := subscription.number("trial_end") > start
	invoice := a.add(invoices, subscription.only("customer", "collection_method"))
	maps.Copy(invoice, object{
		"billing_reason": "subscription_create", "subscription": subscription.id(),
		"parent": object{"type": "subscription_details", "subscription_details": object{"subscription": subscription.id()}},
	})
	period := object{"current_period_start": start, "current_period_end": end}
	var items []any
	for _, line := range a.lines(p.list("items")) {
		item := a.add(subscribed, line.only("price", "quantity"))
		maps.Copy(item, period)
		recur(line.inner("price"))
		item["plan"] = planOf(line.inner("price"))
		item["subscription"], items = subscription.id(), append(items, item)
		if line["period"] = (object{"start": start, "end": end}); trial {
			line["amount"] = int64(0)
		}
		addLine(invoice, line)
	}
	maps.Copy(subscription, period)
	maps.Copy(subscription, object{
		"items": listOf(subscribed.path, items), "latest_invoice": invoice.id(), "currency": invoice["currency"], "start_date": start,
	})
	switch finalize(a, invoice, nil); {
	case trial:
		subscription["status"] = "trialing"
	case invoice["status"] == paid, subscription["collection_method"] == "send_invoice":
	case p["payment_behavior"] == "default_incomplete",
		payInvoice(a, invoice, object{"payment_method": p.text("default_payment_method")}) != nil:
		subscription["status"] = "incomplete"
	}
	return nil
}
