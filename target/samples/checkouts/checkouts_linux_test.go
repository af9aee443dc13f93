//go:build live

// Package checkouts_test runs checkouts that call api.stripe.com with Stripe's SDKs, from a curl line.
package checkouts_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const curl = `curl http://localhost:3000/checkout -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed' --json '{"amount": 900}'`

// project is a copy of one checkout.
func project(t *testing.T, language string) (dir string) {
	t.Helper()
	if out, err := exec.Command("unshare", "--user", "--map-root-user", "--net", "--mount", "true").CombinedOutput(); err != nil {
		t.Fatalf("the checkouts run only in the sealed network, which this machine does not allow: %v: %s", err, out)
	}
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(language)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// expectVerdicts tests the broken checkout and the correct one. The last arguments start it.
func expectVerdicts(t *testing.T, dir string, arguments ...string) {
	t.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		env  string
		exit int
		text string
	}{{"BROKEN=1", 1, "2 calls of POST /v1/payment_intents at api.stripe.com"}, {"BROKEN=", 0, "Wrote calls: {api.stripe.com: {simulate: stripe}}"}} {
		test := []string{"test", "--curl", curl, "--downloads=false", "--out", t.TempDir()}
		cmd := exec.CommandContext(t.Context(), idemstorm, append(test, arguments...)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), c.env)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != c.exit || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), c.text) {
			t.Errorf("%s: %v, want exit %d and %q:\n%s", c.env, err, c.exit, c.text, out)
		}
		os.Remove(dir + "/idemstorm.yaml") // the next test begins as the first did
	}
}

func TestTheCheckoutInNodeFailsOnlyWhenBroken(t *testing.T) {
	dir := project(t, "node")
	testbinary.LinkNodeModules(t, dir)
	expectVerdicts(t, dir, "--only", "explore", "--", "node", "server.js")
}
