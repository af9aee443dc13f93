package target

import (
	"strings"
	"testing"
)

func TestEachHostHasOneService(t *testing.T) {
	shop := parseShop(t, `sealed: true
calls:
  bank.example: {url: "http://one"}
  bank.example:8443: {url: "http://two"}
  127.0.0.1:4010: {url: "http://three"}
  mock:80: {url: "http://four"}
  ledger: {url: "http://a-variable"}`+anyRequest)
	for host, want := range map[string]string{
		"bank.example": "bank.example", "bank.example:9000": "bank.example", "bank.example:8443": "bank.example:8443",
		"localhost:4010": "127.0.0.1:4010", "localhost:4011": "", "mock": "mock:80", "ledger": "", "eu.bank.example": "",
		"files.stripe.com": "api.stripe.com", "notstripe.com": "",
	} {
		if got := shop.ServiceAt(host); got != want {
			t.Errorf("%s: %q, want %q", host, got, want)
		}
	}
	shop = parseShop(t, "sealed: true\ncalls: {PAY: {simulate: stripe}}"+anyRequest)
	if _, needed := shop.UndeclaredStripe(); needed || shop.ServiceAt("api.stripe.com") != "PAY" {
		t.Error("the service has two accounts at Stripe")
	}
}

func TestAHostThatCannotBeAnsweredIsRefusedByItsField(t *testing.T) {
	for text, want := range map[string]string{
		"sealed: false\ncalls: {bank.example: {simulate: stripe}}":                                  "calls.bank.example: only a sealed network",
		"sealed: true\ncalls: {'https://bank.example': {simulate: stripe}}":                         "without scheme and path",
		"sealed: true\ncalls: {a.example: {simulate: stripe}, 'a.example:443': {simulate: stripe}}": "is the same host",
		"ca_files: [absent.pem]": "ca_files[0]",
	} {
		if _, err := Parse("shop.yaml", []byte(startedShop+text+anyRequest)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestStripeIsDeclaredOnlyForAnOperationWithOnePayment(t *testing.T) {
	const pay = "POST /v1/payment_intents at api.stripe.com"
	for want, calls := range map[string][][]string{"Stripe": {{pay}}, "": {{pay, pay}, {"POST /pay at bank.example"}, nil}} {
		for _, execution := range calls {
			shop, err := Parse("shop.yaml", []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /}"))
			if err != nil {
				t.Fatal(err)
			}
			shop.NoteCalls([][]string{execution})
			if got, _ := shop.FoundProvider(); got != want {
				t.Errorf("%v: got %q, want %q", execution, got, want)
			}
		}
	}
}
