//go:build large

package examples_test

import (
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func init() { everyCommand = true }

// Its 500 packages would take longer to install than the other examples take to run.
func TestParseServerRefusesARepeatedRequestThatItHasExecuted(t *testing.T) {
	b := build(t)
	testbinary.LinkNodeModules(t, filepath.Join(b.root, "target/published/examples/parse-server"))
	want := row{verdict: "failed", invariant: "executed-not-refused"}
	for n, command := range []string{"idemstorm run race", "idemstorm explore"} {
		exit, out := b.run(t, 1000+n, command+" --target target/published/examples/parse-server/parse.yaml")
		if expected, ok := want.says(exit, out); !ok {
			t.Errorf("%s: exit code %d. %s\n%s", command, exit, expected, out)
		}
	}
}
