package scenarios

import (
	"reflect"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

func TestForAJobTheOutageOfTheProviderComesFirst(t *testing.T) {
	s, err := Find("provider-times-out")
	if err != nil {
		t.Fatal(err)
	}
	const file = "version: 6\nstart: {command: [serve]}\nschema: {sql: CREATE TABLE t ()}\nrequest: {path: /pay}\n"
	for more, first := range map[string]string{"": s.Faults[0].Kind, "effects_within: 2s": "provider-down"} {
		service, err := target.Parse("idemstorm.yaml", []byte(file+more))
		if err != nil {
			t.Fatal(err)
		}
		got := s.For(service)
		if err := fault.ValidateAll(got.Faults); err != nil || len(got.Faults) != len(s.Faults) || got.Faults[0].Kind != first {
			t.Errorf("%q: %v: %+v", more, err, got.Faults)
		}
		if again := got.For(service); !reflect.DeepEqual(again.Faults, got.Faults) {
			t.Errorf("%q: the saved scenario would run as %+v", more, again.Faults)
		}
	}
}
