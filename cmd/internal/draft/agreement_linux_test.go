package draft

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestANewTargetFileNeedsOneAgreementOnEachMachine(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("CI", "true")
	file := filepath.Join(t.TempDir(), "a.yaml")
	err := os.WriteFile(file, []byte("start: {command: [./docker]}\nrequest: {path: /a}"), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := target.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct{ flag, runs bool }{{false, false}, {true, true}, {false, true}} {
		targetfile.Unguarded = c.flag
		if err := AgreeToFile(t.Context(), t.Output(), file, loaded); (err == nil) != c.runs {
			t.Errorf("test %d, %+v: %v", i+1, c, err)
		}
	}
}
