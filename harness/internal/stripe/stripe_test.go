package stripe

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/callkey"
)

func TestKeysAndStatesLetMoneyMoveOnce(t *testing.T) {
	account := &callkey.Replayer{Account: true, Next: New(http.NotFoundHandler())}
	post := func(path, key, form, want string) string {
		t.Helper()
		r, w := httptest.NewRequest("POST", path, strings.NewReader(form)), httptest.NewRecorder()
		r.Header = http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Idempotency-Key": {key}}
		account.ServeHTTP(w, r)
		var made struct{ ID string }
		if json.Unmarshal(w.Body.Bytes(), &made) != nil || !strings.Contains(w.Body.String(), want) {
			t.Fatalf("%s %s: %s, want %s", path, form, w.Body, want)
		}
		return made.ID
	}
	const payment = "amount=900&currency=eur&capture_method=manual"
	post(intents.path, "a", "amount=900", "parameter_missing")
	id := post(intents.path, "a", payment, needsMethod)
	post(intents.path, "a", payment, id)
	post(intents.path, "a", "amount=1&currency=eur", "idempotency_error")
	post(charges.path, "a", payment, "idempotency_error")
	post(intents.path+"/"+id+"/confirm", "b", "", needsCapture)
	post(intents.path+"/"+id+"/capture", "c", "", succeeded)
	post(intents.path+"/"+id+"/capture", "d", "", "payment_intent_unexpected_state")
	post(refunds.path, "e", "amount=100&payment_intent="+id, `"amount":100`)
	post(refunds.path, "f", "payment_intent="+id, `"amount":800`)
	post(refunds.path, "g", "payment_intent="+id, "charge_already_refunded")
	post(refunds.path, "h", "amount=901&charge="+post(charges.path, "i", payment, succeeded), "amount_too_large")
	post(sessions.path, "j", "mode=payment&metadata[cart]=7", `"metadata":{"cart":"7"}`)
}
