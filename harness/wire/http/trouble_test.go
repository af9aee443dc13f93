package httpwire_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestASimulatedStripeIsSlowAndFailsWhileItHoldsTheKey(t *testing.T) {
	acted := make(chan struct{}, 10)
	proxy, err := httpwire.Listen(httpwire.Options{Handler: &callkey.Replayer{
		Account: true, Next: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			acted <- struct{}{}
			_, _ = io.WriteString(w, "paid")
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	pay := func(key string) string {
		r, _ := http.NewRequest(http.MethodPost, proxy.URL()+"/v1/charges", nil)
		r.Header.Set("Idempotency-Key", key)
		answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
		if err != nil {
			return err.Error()
		}
		defer answer.Body.Close()
		body, _ := io.ReadAll(answer.Body)
		return answer.Status[:4] + answer.Header.Get("Idempotent-Replayed") + " " + string(body)
	}
	behave := func(b payment.Behaviour) {
		if err := proxy.SetBehaviour(b); err != nil {
			t.Error(err)
		}
	}
	expect := func(key, want string) {
		t.Helper()
		if got := pay(key); !strings.HasPrefix(got, want) {
			t.Errorf("key %s: %s, want %s", key, got, want)
		}
	}

	behave(payment.Behaviour{FailEvery: 1, FailAfterActing: true})
	expect("a", `500  {"error":{"message"`)
	behave(payment.Behaviour{FailEvery: 1000, FailAfterActing: true})
	expect("a", `500 true {"error":{"message"`)
	behave(payment.Behaviour{})
	if expect("a", "200 true paid"); len(acted) != 1 {
		t.Errorf("it has acted %d times", len(acted))
	}
	<-acted

	proxy.SetController(&script{action: wire.Action{Verb: wire.Fail, Code: "503"}})
	expect("b", `503  {"error":{"message"`)
	proxy.SetController(nil)

	behave(payment.Behaviour{ReplyDelayMillis: (10 * time.Minute).Milliseconds()}) // Close ends it
	first := make(chan string)
	go func() { first <- pay("b") }()
	<-acted
	behave(payment.Behaviour{})
	expect("b", `409  {"error":{"code":"idempotency_key_in_use"`)
	_ = proxy.Close()
	<-first
}
