package webhook

import (
	"net/http"
	"reflect"
	"testing"
	"time"
)

func TestASignatureIsExplainedOnlyByItsSecret(t *testing.T) {
	body := []byte(`{"id": "evt_1"}`)
	for _, want := range []Signer{
		{Sender: "stripe"},
		{Sender: general, Hash: "sha256", Encoding: "hex", Signs: "{{body}}", Headers: map[string]string{"X-Signature": "sha256={{signature}}"}},
		{Sender: general, Hash: "sha1", Encoding: "base64", Signs: "{{time}}:{{body}}", Headers: map[string]string{"X-Mac": "{{signature}}", "X-At": "{{time}}"}},
		{Sender: general, Hash: "sha512", Encoding: "hex", Signs: "{{time}}.{{body}}", Headers: map[string]string{"Bank": "t={{time}},v1={{signature}}"}},
	} {
		want.Secret = "made-up"
		h := http.Header{"Content-Type": {"application/json"}}
		want.Sign(h, body, time.Unix(1_800_000_000, 0))
		if got := Explain(h, body, []string{"other", "made-up"}); !MayBeSigned(h) || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
		if got := Explain(h, body, []string{"other"}); got.Active() {
			t.Errorf("%v is explained without its secret", h)
		}
	}
}
