package scenarios

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// A fault that no scenario uses is never measured.
func TestTheScenariosStrikeWithEveryKindOfFault(t *testing.T) {
	suite, err := Suite("full")
	general, failed := Suite("target")
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	struck := map[string]bool{}
	for _, s := range append(suite, general...) {
		for _, f := range s.Faults {
			struck[f.Kind] = true
		}
	}
	for _, k := range fault.Kinds {
		if !struck[k.Name] {
			t.Errorf("no scenario strikes with %s", k.Name)
		}
	}
}
