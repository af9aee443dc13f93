package target

import (
	"os"
	"slices"
	"testing"
)

func TestACommandGetsTheSwitchesOfItsShellAndNoSecret(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"idemstorm.yaml": "version: 6\nstart: {command: [sh], env: {MODE: '${T_MODE}', DOOR: '${T_DOOR}'}}\nrequest: {path: /orders}\n",
		"server.js":      "const { T_FAULTS, T_SLOW, T_PIN, T_PASSWORD = 'hunter2' } = process.env; if (T_FAULTS === 'all of them') fail(\"lax\")\n",
		"notes.md":       "T_UNREAD and '482913'",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, value := range map[string]string{
		"T_FAULTS": "all of them", "T_SLOW": "1", "T_MODE": "lax", "T_PIN": "482913", "T_PASSWORD": "hunter2", "T_UNREAD": "1", "T_DOOR": "482",
	} {
		t.Setenv(name, value)
	}
	loaded, err := Load("idemstorm.yaml")
	if err != nil {
		t.Fatal(err)
	}
	o := OriginOf(t.Context(), loaded)
	const want = "T_FAULTS='all of them' T_MODE=lax T_SLOW=1 idemstorm check runs/1"
	if got := o.Command("idemstorm check " + o.Dir + "/runs/1"); got != want || !slices.Equal(o.Hidden, []string{"T_DOOR", "T_PASSWORD", "T_PIN"}) {
		t.Errorf("%s, and %q", got, o.Hidden)
	}
}
