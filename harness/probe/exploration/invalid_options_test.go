package exploration_test

import (
	"os"
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestInvalidOptionsAreRefused(t *testing.T) {
	t.Parallel()
	if err := (crashes.Options{Faults: []string{"nothing"}}).Validate(); err == nil {
		t.Error("an unknown fault was accepted")
	}
	data, err := os.ReadFile("../../../target/orderserver/target.yaml")
	if err != nil {
		t.Fatal(err)
	}
	orderServer, err := target.Embedded("target.yaml", data)
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range []rig.Options{{Case: "nothing"}, {Endpoint: "nowhere"}, {Requests: 9}, {Isolation: "some"}} {
		o.Target = orderServer
		if err := o.Validate(); err == nil {
			t.Errorf("%+v was accepted", o)
		}
	}
}
