package target

import (
	"fmt"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

func TestOnlyFoundCommandsGetTheVariablesOfTheStartCommand(t *testing.T) {
	const file = `version: 6
start: {command: [env, QUEUE=orders, server]}
request: {path: /orders}
companions: [{name: worker, command: [work], found: %[1]v}]
reset: {command: [printenv, QUEUE], found: %[1]v}
`
	for _, found := range []bool{false, true} {
		target, err := Parse("t.yaml", fmt.Appendf(nil, file, found))
		if err != nil {
			t.Fatal(err)
		}
		if err := target.Restore(t.Context(), Addresses{}, nil, nil); (err == nil) != found {
			t.Errorf("found %v: the seed ends with %v", found, err)
		}
		worker := target.Companion(target.Companions[0], 1, Addresses{}, t.TempDir())
		if spec, err := worker.processSpec(seal.Process{Role: seal.Companion}, "1"); err != nil || slices.Contains(spec.Env, "QUEUE=orders") != found {
			t.Errorf("found %v: the worker gets %q, %v", found, spec.Env, err)
		}
	}
}
