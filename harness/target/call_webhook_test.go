package target

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

const anyRequest = "\nrequest: {path: /pay}\n"

func exchangeWith(answers http.Handler, path, form string) httpwire.Exchange {
	r, w := httptest.NewRequest(http.MethodPost, path, strings.NewReader(form)), httptest.NewRecorder()
	r.Header = http.Header{"Content-Type": {urlEncoded}, "Idempotency-Key": {"k1"}}
	answers.ServeHTTP(w, r)
	return httpwire.Exchange{Service: "PAY", Request: r, Body: []byte(form), AnswerHeader: w.Header(), Answer: w.Body.Bytes()}
}

func TestStripeAnnouncesWhatACallHasDoneAndThenThePayment(t *testing.T) {
	shop := parseShop(t, "calls: {PAY: {simulate: stripe, webhooks: [{path: /hook, signature: {secret: example}}]}}"+anyRequest)
	const price = "amount=900&currency=eur"
	for _, c := range []struct{ path, form, atOnce, whenPaid string }{
		{"payment_intents", price + "&confirm=true", "payment_intent.created payment_intent.succeeded charge.succeeded", ""},
		{"payment_intents", price, "payment_intent.created", "payment_intent.succeeded charge.succeeded"},
		{"refunds", "payment_intent=pi_old&amount=5", "refund.created charge.refunded", ""},
		{
			"checkout/sessions", "mode=payment&line_items[0][price]=price_old", "",
			"checkout.session.completed payment_intent.created payment_intent.succeeded charge.succeeded",
		},
		{"refunds", "amount=5", "", ""}, // it is refused
	} {
		answers := shop.Calls["PAY"].Handler()
		call := exchangeWith(answers, "/v1/"+c.path, c.form)
		for i, want := range []string{c.atOnce, c.whenPaid} {
			events, err := shop.EventsOf(call, answers, nil, i == 1)
			var types []string
			for _, e := range events {
				types = append(types, gjson.GetBytes(e.Body, "type").Str)
			}
			if got := strings.Join(types, " "); err != nil || got != want {
				t.Errorf("%s %s: %q, %v; want %q", c.path, c.form, got, err, want)
			}
		}
	}
}

func TestAWebhookAndSetupTakeValuesFromACall(t *testing.T) {
	shop := parseShop(t, `
setup: [{request: {path: /cart}, save: {transfer: "call POST /{bank}/transfers answer.id"}}]
calls:
  PAY:
    answers: [{request: "POST /{bank}/transfers", body: {id: tr_7}}]
    webhooks:
      - {after: "POST /{bank}/transfers", path: "/{{bank}}", body: {id: "{{answer.id}}", of: "{{key}} {{call.amount}}"}}`+anyRequest)
	answers := shop.Calls["PAY"].Handler()
	call := exchangeWith(answers, "/east/transfers", "amount=5")
	events, err := shop.EventsOf(call, answers, nil, false)
	if err != nil || len(events) != 1 || events[0].Path != "/east" || gjson.GetBytes(events[0].Body, "[id,of]").Raw != `["tr_7","k1 5"]` {
		t.Errorf("%+v, %v", events, err)
	}
	_, err = shop.EventsOf(exchangeWith(answers, "/east/transfers", ""), answers, nil, false)
	if err == nil || !strings.Contains(err.Error(), "webhooks[0]: the call POST /{bank}/transfers has no value for {{call.amount}}") {
		t.Errorf("a call without the field: %v", err)
	}
	saved := map[string]string{}
	if err := shop.ReadSetupCalls(0, []httpwire.Exchange{call}, saved); err != nil || saved["transfer"] != "tr_7" {
		t.Errorf("saved %v, %v", saved, err)
	}
	if err := shop.ReadSetupCalls(0, nil, map[string]string{}); err == nil {
		t.Error("a value was saved without a call")
	}
}

func TestAWebhookThatCannotBeSentIsRefusedByItsField(t *testing.T) {
	for text, want := range map[string]string{
		"simulate: stripe, webhooks: [{path: /hook}]":                                    "webhooks[0].signature.secret: missing",
		"url: 'http://bank', webhooks: [{path: /hook}]":                                  "webhooks[0].after: missing",
		"url: 'http://bank', webhooks: [{path: /hook, after: transfers}]":                "webhooks[0].after: ",
		"url: 'http://bank', webhooks: [{path: /hook, after: POST /t, body: '{{ref}}'}]": "webhooks[0].body: there is no field {{ref}}",
	} {
		_, err := Parse("shop.yaml", []byte(startedShop+"calls: {PAY: {"+text+"}}"+anyRequest))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}
