//go:build live

package endtoend

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// withInvoices gives a developer the service invoices.py. start has more fields of the target file's start.
func withInvoices(t *testing.T, start string) developer {
	t.Helper()
	d := newDeveloper(t)
	file := "version: 6\nstart: {command: [python3, " + d.dir + "/app.py]" + start + "}\nstores: {./dev.db: sqlite}\n" +
		"allow: [./signs]\nrequest: {path: /orders}\n"
	app, err := os.ReadFile("testdata/files/invoices.py")
	err = errors.Join(err, os.WriteFile(filepath.Join(d.dir, "app.py"), app, 0o644),
		os.WriteFile(filepath.Join(d.dir, "idemstorm.yaml"), []byte(file), 0o644))
	if d.user != nil { // a folder of another group
		err = errors.Join(err, os.Chown(filepath.Join(d.dir, "uploads"), -1, 100))
	}
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestTheViewHidesNoWorkOfTheService(t *testing.T) {
	t.Parallel()
	d := withInvoices(t, "")
	before := d.files(t)
	d.expect(t, "BROKEN=1", []string{"--only", "race"}, 5, "invoices", "Files: protected, except for ./signs")
	if diff := cmp.Diff(before, d.files(t)); diff != "" {
		t.Error(diff)
	}
}

func TestNoTestPassesAfterAnErrorOfTheView(t *testing.T) {
	t.Parallel()
	withInvoices(t, "").expect(t, "BROKEN=1 TIDY=1", []string{"--only", "race"}, 2, "signs, which fails only in the test's view", "allow: [.]")
}

func TestAProjectThatCannotBeCoveredIsNotStarted(t *testing.T) {
	t.Parallel()
	withInvoices(t, ", dir: /").expect(t, "", nil, 2, "Your files cannot be protected", "allow: [.]")
}
