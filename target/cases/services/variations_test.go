//go:build live

package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestACurlLineIsEnoughToFindAValueThatIsNotCompared(t *testing.T) {
	dir, idemstorm := install(t)
	const line = `curl localhost/payments -H Idempotency-Key:1 -H 'Authorization: Bearer ann' --json '{"payee": "shop", "cents": 5}'`
	for bug, want := range map[string]string{"": "✓ variations", "payee-ignored": "only in the member payee"} {
		cmd := exec.CommandContext(t.Context(), idemstorm, "test", "--verbose", "--curl", line, "--schema", "schema.sql", "--only", "variations", "--", "./wallet")
		cmd.Dir, cmd.Env = filepath.Join(dir, "wallet"), append(os.Environ(), "NO_COLOR=1", "COLUMNS=200", "BUG="+bug)
		if shown, err := cmd.CombinedOutput(); (err == nil) != (bug == "") || !strings.Contains(string(shown), want) {
			t.Errorf("BUG=%s: %v\n%s", bug, err, shown)
		}
	}
}
