package stripe

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Event is what Stripe announces by webhook (https://docs.stripe.com/api/events/types).
type Event struct {
	Type string
	Body []byte
}

// mostAnnounced bounds the calls whose events are kept.
const mostAnnounced = 1024

// eventsOfState are the types of the events that an object has had by the time it is in its present state. A type that
// may come again has what distinguishes each time behind a space.
func eventsOfState(o object) (types []string) {
	name, status := o.text("object"), o.text("status")
	when := func(is bool, events ...string) {
		if is {
			types = append(types, events...)
		}
	}
	switch name {
	case intents.name:
		when(true, "payment_intent.created")
		when(status == needsCapture, "payment_intent.amount_capturable_updated")
		when(status == succeeded || status == canceled, "payment_intent."+status)
	case setups.name:
		when(true, "setup_intent.created")
		when(status == succeeded || status == canceled, "setup_intent."+status)
	case charges.name:
		when(status == succeeded, "charge.succeeded")
		when(o.number("amount_refunded") > 0, fmt.Sprint("charge.refunded ", o["amount_refunded"]))
	case sessions.name:
		when(status == "complete", "checkout.session.completed")
		when(status == "expired", "checkout.session.expired")
	case invoices.name:
		when(true, "invoice.created")
		when(status != draft, "invoice.finalized")
		when(status == paid, "invoice.paid", "invoice.payment_succeeded")
		when(status == "void", "invoice.voided")
		when(status == "uncollectible", "invoice.marked_uncollectible")
	case subscriptions.name:
		when(true, "customer.subscription.created")
		when(status == canceled, "customer.subscription.deleted")
	case transfers.name:
		when(true, "transfer.created")
		when(o.number("amount_reversed") > 0, fmt.Sprint("transfer.reversed ", o["amount_reversed"]))
	case payouts.name:
		when(true, "payout.created")
		when(status == canceled, "payout.canceled")
	case methods.name:
		when(o["customer"] != nil, "payment_method.attached")
	case refunds.name, customers.name, invoiceItems.name, prices.name, products.name:
		when(true, name+".created")
	}
	return types
}

// touch notes an object that the present call may change.
func (a *Account) touch(o object) {
	if a.Announces && o != nil {
		a.touched = append(a.touched, o)
	}
}

// takeEvents returns the events about some touched objects, and those that they name, which were not announced yet.
func (a *Account) takeEvents(touched []object, r *http.Request, requestID string) (made []Event) {
	for _, o := range slices.Clone(touched) {
		for _, member := range []string{"payment_intent", "latest_charge", "latest_invoice"} {
			if named := a.objects[o.text(member)]; named != nil {
				touched = append(touched, named)
			}
		}
	}
	if a.announced == nil {
		a.announced = map[string]bool{}
	}
	for _, o := range touched {
		for _, state := range eventsOfState(o) {
			if id := o.id() + " " + state; !a.announced[id] && a.objects[o.id()] != nil {
				a.announced[id] = true
				kind, _, _ := strings.Cut(state, " ")
				made = append(made, a.newEvent(kind, o, r, requestID))
			}
		}
	}
	return made
}

// newEvent has the API version of the call, because some SDKs refuse an event of another one.
func (a *Account) newEvent(kind string, o object, r *http.Request, requestID string) Event {
	cause := object{"id": nil, "idempotency_key": nil}
	if requestID != "" {
		cause = object{"id": requestID, "idempotency_key": typed("", r.Header.Get("Idempotency-Key"))}
	}
	event := object{
		"id": events.prefix + rand.Text(), "object": "event", "type": kind, "api_version": typed("", r.Header.Get("Stripe-Version")),
		"created": time.Now().Unix(), "livemode": false, "pending_webhooks": 1, "request": cause, "data": object{"object": maps.Clone(o)},
	}
	a.objects[event.id()] = event
	body, _ := json.Marshal(event) // it was an answer, or could have been
	return Event{kind, body}
}

// adoptEvent takes an event from elsewhere for that of a payment.
func adoptEvent(a *Account, event object, _ []string) {
	intent, _ := a.find(intents, intents.prefix+strings.TrimPrefix(event.id(), events.prefix))
	event["type"], event["data"] = "payment_intent.succeeded", object{"object": intent}
}

// keepSilentAbout takes the present state of an object from elsewhere for announced. from is the number of objects
// that were touched before it.
func (a *Account) keepSilentAbout(from int) {
	a.takeEvents(slices.Clone(a.touched[from:]), &http.Request{}, "")
}

// announce keeps the events of a call for EventsOf.
func (a *Account) announce(r *http.Request, requestID string) {
	if !a.Announces {
		return
	}
	if a.events == nil || len(a.events) >= mostAnnounced {
		a.events = map[string][]Event{}
	}
	a.events[requestID], a.touched = a.takeEvents(a.touched, r, requestID), nil
}

// EventsOf returns the events about what a call has done, by the headers of its answer.
func (a *Account) EventsOf(answer http.Header) []Event {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.events[answer.Get("Request-Id")]
}

// Pay lets the customer pay the object that a call has returned, if it waits for that. It returns the events.
func (a *Account) Pay(call *http.Request, id string) []Event {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := slices.IndexFunc(resources, func(r resource) bool { return r.name == a.objects[id].text("object") }); i >= 0 {
		_, _ = a.answerAt(resources[i], http.MethodGet, "", []string{id}, nil) // a declined card has no event
	}
	defer func() { a.touched = nil }()
	return a.takeEvents(a.touched, call, "")
}
