package cause

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

const (
	refuseEarlyEvent = "Answer an event that you cannot place yet with an error, or save what it needs before the call."
	uniqueProviderID = "Put a unique index on the provider's id, and let both the request and the webhook expect a conflict."
)

// ofWebhook reports whether a step belongs to a webhook about a call of the request, which is the first actor.
func (p played) ofWebhook(a *access) bool { return p.Setup["case"] == "webhooks" && a.Actor > 0 }

// webhookOvertook finds a row that a webhook has added before the request added it too.
func (p played) webhookOvertook() Cause {
	for _, a := range p.doubled() {
		if first := p.twin(a); a.Actor == 0 && a.verb == "INSERT" && p.ofWebhook(first) {
			return explain(uniqueProviderID, []int{first.number, a.number},
				"The webhook overtook the request that caused it, and each added a row to %s (%s).", a.object, both(first, a))
		}
	}
	return Cause{}
}

// webhookTooEarly finds a webhook that was accepted although it has not found what the request saved later.
func (p played) webhookTooEarly() Cause {
	for _, a := range p.where(func(a *access) bool { return p.ofWebhook(a) && a.none && !a.claims }) {
		saved := p.first(func(b *access) bool { return b.Actor == 0 && b.object == a.object && b.durable > a.number })
		accepted := slices.ContainsFunc(p.Steps[a.number-1:], func(taken schedule.Taken) bool {
			return slices.ContainsFunc(taken.Answers, func(to schedule.Answer) bool { return to.Actor == a.Actor && to.Status/100 == 2 })
		})
		if saved != nil && accepted {
			return explain(refuseEarlyEvent, []int{a.number, saved.number},
				"The webhook found nothing in %s (step %d) before the request had committed its write there (step %d). "+
					"It was answered with success, so its sender does not repeat it.", a.object, a.number, saved.durable)
		}
	}
	return Cause{}
}
