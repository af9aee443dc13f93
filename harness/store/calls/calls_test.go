package callstore

import (
	"context"
	"net/http"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestCallsToAllServicesAreCapturedInTheirOrderAndEachKeyOnce(t *testing.T) {
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var set store.Set
	defer func() { must(set.Close(context.Background())) }()
	service := store.Service{Call: target.Call{Answers: []target.CallAnswer{{Request: "POST /pay"}}}, Ledger: new(httpwire.Ledger)}
	urls := map[string]string{}
	for _, name := range []string{"BANK", "SHOP"} {
		to, err := set.Attach(ctx, Driver, store.Spec{Name: name, Service: service})
		must(err)
		route, err := set.Connect(ctx, to, 1)
		must(err)
		urls[name] = route.URL()
	}
	call := func(name, key string) {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, urls[name]+"/pay", nil)
		must(err)
		request.Header.Set("Idempotency-Key", key)
		answer, err := http.DefaultClient.Do(request)
		must(err)
		must(answer.Body.Close())
	}
	expect := func(r *capture.Recorder, want ...string) {
		t.Helper()
		changes, err := r.Read(ctx)
		must(err)
		var got []string
		for _, c := range changes {
			got = append(got, c.Table)
		}
		if !slices.Equal(got, want) {
			t.Errorf("captured %q, want %q", got, want)
		}
	}
	first, err := capture.Open(ctx, &set, false)
	must(err)
	call("SHOP", "a")
	call("BANK", "b")
	call("SHOP", "a")
	expect(first, "POST /pay at SHOP", "POST /pay at BANK")
	must(first.Close(ctx))

	second, err := capture.Open(ctx, &set, true)
	must(err)
	defer second.Close(ctx)
	second.ContinueCalls(first)
	call("SHOP", "a")
	call("BANK", "c")
	expect(second, "POST /pay at BANK")
	if kinds := second.Calls(); len(kinds) != 2 || kinds[0].Service != "SHOP" {
		t.Errorf("the kinds of calls are %+v", kinds)
	}
}
