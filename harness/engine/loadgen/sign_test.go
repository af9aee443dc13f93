package loadgen

import (
	"net/http"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
)

func TestEachAttemptIsSignedWithItsTimeAndTheIDOfItsEvent(t *testing.T) {
	d := driver{Config: Config{KeyHeader: "Webhook-Id", Webhook: webhook.Signer{Sender: "standard", Secret: "ZXhhbXBsZQ=="}}}
	op := history.Operation{Keys: []string{"event-1"}, Body: []byte("{}")}
	for _, at := range []time.Time{time.Unix(10, 0), time.Unix(20, 0)} {
		want := http.Header{"Webhook-Id": op.Keys}
		d.Webhook.Sign(want, op.Body, at)
		got := d.signed(&op, at).Headers
		if got["Webhook-Signature"] != want.Get("Webhook-Signature") || got["Webhook-Id"] != "" || op.Headers != nil {
			t.Errorf("headers %v, want %v; the plan has %v", got, want, op.Headers)
		}
	}
}
