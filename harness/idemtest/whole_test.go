//go:build live

package idemtest_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

func TestTestFailsWithTheFindingOfATargetFile(t *testing.T) {
	const file = "../../target/samples/frameworks/net-http/idemstorm.yaml"
	t.Setenv("BUG", "mutex")
	r := record(t, func(t testing.TB) { idemtest.Test(t, file) })
	if !r.failed || r.fatal {
		t.Fatalf("failed %v, fatal %v: %s", r.failed, r.fatal, r.said.String())
	}
	r.mustSay(t, "✓ check", "✗ explore", "in payments", "Cause")
	record(t, func(t testing.TB) { idemtest.Test(t, file, "order") }).mustSay(t, `"order" is none of explore`)
}
