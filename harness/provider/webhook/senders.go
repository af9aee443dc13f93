package webhook

import (
	"maps"
	"slices"
	"strings"
)

// general is the sender whose form the target file describes.
const general = "hmac"

// IDField is where a sender puts the id of an event: in a header, or in a member of the JSON body.
type IDField struct{ Header, Member string }

// EventID is the zero IDField if it is not known.
func (s Signer) EventID() IDField { return senders[s.Sender].id }

// Recognise returns a signer without a secret for the sender whose headers are among some, and those headers as they are
// spelled there. It returns the zero Signer for none.
func (Signer) Recognise(headers []string) (_ Signer, own []string) {
	for _, name := range slices.Sorted(maps.Keys(senders)) {
		wanted := slices.Collect(maps.Keys(senders[name].form.Headers))
		own = slices.DeleteFunc(slices.Clone(headers), func(header string) bool {
			return !slices.ContainsFunc(wanted, func(w string) bool { return strings.EqualFold(w, header) })
		})
		if len(own) == len(wanted) {
			return Signer{Sender: name}, own
		}
	}
	return Signer{}, nil
}

// senders are tested against the verifiers of their makers.
var senders = map[string]struct {
	id            IDField
	sameID        string // a second header with the id, unless the request has its own
	form          Signer
	encodedSecret bool
}{
	"stripe": {id: IDField{Member: "id"}, form: Signer{
		Signs: "{{time}}.{{body}}", Headers: map[string]string{"Stripe-Signature": "t={{time}},v1={{signature}}"},
	}},
	"github": {id: IDField{Header: "X-GitHub-Delivery"}, form: Signer{
		Headers: map[string]string{"X-Hub-Signature-256": "sha256={{signature}}"},
	}},
	"shopify": {id: IDField{Header: "X-Shopify-Webhook-Id"}, sameID: "X-Shopify-Event-Id", form: Signer{
		Encoding: "base64", Headers: map[string]string{"X-Shopify-Hmac-Sha256": "{{signature}}"},
	}},
	"standard": {id: IDField{Header: "Webhook-Id"}, encodedSecret: true, form: Signer{
		Signs: "{{header:Webhook-Id}}.{{time}}.{{body}}", Encoding: "base64",
		Headers: map[string]string{"Webhook-Signature": "v1,{{signature}}", "Webhook-Timestamp": "{{time}}"},
	}},
	"svix": {id: IDField{Header: "Svix-Id"}, encodedSecret: true, form: Signer{
		Signs: "{{header:Svix-Id}}.{{time}}.{{body}}", Encoding: "base64",
		Headers: map[string]string{"Svix-Signature": "v1,{{signature}}", "Svix-Timestamp": "{{time}}"},
	}},
	"slack": {id: IDField{Member: "event_id"}, form: Signer{
		Signs:   "v0:{{time}}:{{body}}",
		Headers: map[string]string{"X-Slack-Signature": "v0={{signature}}", "X-Slack-Request-Timestamp": "{{time}}"},
	}},
	"paddle": {id: IDField{Member: "event_id"}, form: Signer{
		Signs: "{{time}}:{{body}}", Headers: map[string]string{"Paddle-Signature": "ts={{time}};h1={{signature}}"},
	}},
}
