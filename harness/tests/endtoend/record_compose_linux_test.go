//go:build live

package endtoend

import (
	"os"
	"path/filepath"
	"testing"
)

func TestARecordingHearsRequestsToTheNameOfTheComposeService(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	for name, text := range map[string]string{
		"compose.yaml": "services: {shop: {build: ., environment: [A=b]}, worker: {build: ., command: [sh, /lost/work.sh]}}",
		"Procfile":     "",
		"suite.py":     `from urllib.request import *; urlopen(Request("http://shop/orders", b"{}", {"Idempotency-Key": "first-order"}))`,
	} {
		if err := os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	command := []string{"--record", "python3 suite.py", "--downloads=false", "--only", "answers", "--time", "1h", "--", "python3", "app.py"}
	d.expect(t, "DB=dev.db", command, 5, "kept 1", "its work was not tested")
}
