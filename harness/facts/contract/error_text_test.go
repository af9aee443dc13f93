package contract

import (
	"strings"
	"testing"
)

func TestTheTextOfAnErrorIsFoundInCommonFormats(t *testing.T) {
	for body, want := range map[string]string{
		`{"error":"insufficient_cash"}`:                                          "insufficient_cash",
		`{"code":"INSUFFICIENT_FUND","message":"balance\n too low"}`:             "INSUFFICIENT_FUND: balance too low",
		`{"error":{"code":"card_declined","message":"Your card was declined."}}`: "card_declined: Your card was declined.",
		`{"type":"about:blank","title":"Conflict","detail":"the key is in use"}`: "the key is in use",
		`{"errors":[{"code":"E12","detail":"no stock"},{"code":"E13"}]}`:         "E12: no stock",
		`{"errors":["no stock"]}`:                                                "no stock",
		`{"status":7,"error":""}`:                                                `{"status":7,"error":""}`,
		"<h1>Bad\n Gateway</h1>":                                                 "Bad Gateway",
		"<html><style>a { b: c }</style><body><pre>Error: duplicate key</pre>":   "Error: duplicate key",
		"duplicate key value violates unique constraint":                         "duplicate key value violates unique constraint",
		`{"error":"invalid_grant","error_description":"expired"}`:                "invalid_grant: expired",
		`{"detail":[{"loc":["body","cents"],"msg":"too much"}]}`:                 "too much",
		`{"non_field_errors":["no funds"]}`:                                      "no funds",
		`{"status":"fail","data":{"message":"no funds"}}`:                        "no funds",
		`{"message":"invalid","errors":{"cents":["too much"]}}`:                  "invalid",
		"": "",
		`{"message":"` + strings.Repeat("a", 300) + `"}`: strings.Repeat("a", 200) + " …",
	} {
		if got := ErrorText([]byte(body)); got != want {
			t.Errorf("%s: %q, want %q", body, got, want)
		}
	}
}
