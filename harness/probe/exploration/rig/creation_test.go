package rig

import (
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestAServiceMayOnlyReadFromStripe(t *testing.T) {
	for _, c := range []struct {
		name, reads string
		once        []string
		want        bool
	}{
		{"it reads", "/v1/checkout/sessions/cs_1", stripe.Creations(), true},
		{"it never calls", "", stripe.Creations(), false},
		{"it is refused", "/v2/other", stripe.Creations(), false},
		{"the file lists a call", "/v1/checkout/sessions/cs_1", []string{"POST /v1/transfers"}, false},
	} {
		proxy, err := httpwire.Listen(httpwire.Options{Handler: new(stripe.Account)})
		if err != nil {
			t.Fatal(err)
		}
		defer proxy.Close()
		if c.reads != "" {
			answer, err := http.Get(proxy.URL() + c.reads)
			if err != nil {
				t.Fatal(err)
			}
			answer.Body.Close()
		}
		file := target.Target{Calls: map[string]target.Call{"S": {Simulate: "stripe", Once: c.once}}}
		if got := needsNoCreation(file, []testbed.CallPath{{Service: "S", Proxy: proxy}}); got != c.want {
			t.Errorf("%s: %t", c.name, got)
		}
	}
}
