//go:build live

package duties_test

import "testing"

func issueCard(route string) string {
	return "--curl=curl localhost:3000/cards/" + route + ` -H Idempotency-Key:1 --json '{"reader": "ann"}'`
}

func TestARetryAfterASuccessHidesNoLostWrite(t *testing.T) {
	newProject(t, "BROKEN=").test(issueCard("stocked"), 1, "lost work")
}

func TestARetryAfterASuccessHidesNoLostCall(t *testing.T) {
	newProject(t, "BROKEN=").test(issueCard("charged"), 5, "once: [POST /v1/payment_intents at api.stripe.com]")
}
