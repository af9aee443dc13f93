package target

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func exportOf(t *testing.T, text string) (exported string, values map[string]string, copied Target) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, ".env"), []byte("OFFICE=Made7up7Office7q2Zr8\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	original, err := Parse(filepath.Join(dir, "idemstorm.yaml"), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	out, values, err := Exported(original, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range values {
		t.Setenv(name, value)
	}
	if copied, err = Parse(filepath.Join(dir, "ci.yaml"), out); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out), values, copied
}

func TestAnExportedTargetFileWithoutSecretsOnlyLosesItsData(t *testing.T) {
	const kept = `version: 6
start:
  command: node server.js   # gets PORT
  env: {DB_PASSWORD: "{{database_password}}", API_TOKEN: "${OFFICE}", MODE: fast}

env_file: .env
redact: [password]
listen: true
`
	if got, values, _ := exportOf(t, kept+"data: [dev]\n"); got != kept || len(values) > 0 {
		t.Errorf("%v: %s", values, got)
	}
}

func TestAnExportedTargetFileHasVariablesForItsSecrets(t *testing.T) {
	got, values, copied := exportOf(t, `version: 6
start:
  command: [echo, "--password=Made-up-77", "it's"]
  env: {ADMIN_KEY: Made7up7Admin7x8Kq2, FEED: "https://shop:Made-up-78@localhost/{{port}}", COPY: Made7up7Office7q2Zr8}
env_file: .env
listen: true   # the key is Made7up7Admin7x8Kq2
`)
	want := map[string]string{
		"IDEMSTORM_COMMAND": "Made-up-77", "IDEMSTORM_ADMIN_KEY": "Made7up7Admin7x8Kq2", "IDEMSTORM_FEED": "Made-up-78",
		"OFFICE": "Made7up7Office7q2Zr8",
	}
	if strings.Contains(got, "Made") || !maps.Equal(values, want) || copied.Start.Env["FEED"] != "https://shop:Made-up-78@localhost/{{port}}" {
		t.Errorf("%v: %s", values, got)
	}
	said, err := exec.CommandContext(t.Context(), copied.Start.Command[0], copied.Start.Command[1:]...).Output()
	if err != nil || string(said) != "--password=Made-up-77 it's\n" {
		t.Errorf("%v: the command has printed %q", err, said)
	}
}
