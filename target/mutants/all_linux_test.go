//go:build live && bars

package mutants_test

import (
	"maps"
	"slices"
	"testing"
)

func TestOnlyTheCorrectServicesPass(t *testing.T) {
	for _, s := range listServices(t) {
		t.Run(s.Service, func(t *testing.T) { s.expect(t, "", passed) })
		for _, name := range slices.Sorted(maps.Keys(s.Mutants)) {
			t.Run(s.Service+"-"+name, func(t *testing.T) { s.expect(t, name, failed, inconclusive) })
		}
	}
}
