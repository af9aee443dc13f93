package idemtest_test

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// An import of the package adds its modules to the tests of users, so no module may join them unnoticed.
func TestEveryDependencyOfUsersTestsIsListed(t *testing.T) {
	list, err := os.ReadFile("testdata/modules.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := strings.Fields(string(list))
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	modules := strings.Fields(string(out))
	slices.Sort(modules)
	for _, module := range slices.Compact(modules) {
		if module != "github.com/idemstorm/idemstorm" && !slices.Contains(listed, module) {
			t.Errorf("testdata/modules.txt does not list %s among what idemtest brings", module)
		}
	}
}
