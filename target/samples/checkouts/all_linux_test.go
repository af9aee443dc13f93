//go:build checkouts

package checkouts_test

import (
	"os/exec"
	"testing"
)

func TestTheCheckoutInGoFailsOnlyWhenBroken(t *testing.T) {
	dir := project(t, "go")
	if out, err := exec.Command("go", "build", "-o", dir+"/checkout", "./go").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	expectVerdicts(t, dir, "--", "./checkout")
}

// The distribution's packages are for its own Python.
func TestTheCheckoutInPythonFailsOnlyWhenBroken(t *testing.T) {
	expectVerdicts(t, project(t, "python"), "--", "/usr/bin/python3", "server.py")
}
