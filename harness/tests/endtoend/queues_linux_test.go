//go:build live

package endtoend

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestProfilesAndQueueURLsLeadToTheSimulation(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ dotenv, file string }{
		"without the seal": {"QUEUE_URL=http://ADDR/123456789012/orders", "stores: {AWS_ENDPOINT_URL_SQS: sqs}\n"},
		"at an emulator":   {"", "sealed: true\n"},
		"at its address":   {"", "sealed: true\nstores: {'localhost:4566': sqs}\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
			dir := t.TempDir()
			if out, err := exec.Command("cp", "testdata/queues/server.js", postgresClient, dir).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			for name, text := range map[string]string{
				"idemstorm.yaml": ordersFile + ordersTable + c.file, ".env": strings.ReplaceAll(c.dotenv, "ADDR", addr),
				"profiles": "[dev]\naws_access_key_id = THEUSERS\n",
			} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			env := []string{"AWS_PROFILE=dev", "AWS_SHARED_CREDENTIALS_FILE=profiles", "AWS_CONFIG_FILE=" + os.DevNull}
			out, _ := runIn(t, dir, env, "target", "check", "--write")
			if reached() || !strings.Contains(out, "was answered 201") || !strings.Contains(out, "publishes to orders once") {
				t.Errorf("the user's queue was reached, or the simulation was not: %s", out)
			}
		})
	}
}
