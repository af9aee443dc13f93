package draft

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheFlagDataIsSavedWithoutItsPassword(t *testing.T) {
	t.Setenv("IDEMSTORM_DATA_PASSWORD", "")
	const rest = "version: 6\nstart: {command: [server]}\nrequest: {path: /}\n"
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	for value, fits := range map[string]bool{
		"dev": true, "postgres://me:hunter2@db.example/shop": true, "redis://:a@hunter2@db.example": true,
		"jdbc:mysql://db.example/shop?user=me&password=hunter2": true,
		"postgres://me:a?hunter2@db.example/shop":               false, "host=db.example password=hunter2": false,
	} {
		if err := os.WriteFile(file, []byte("data:\n  - old.sql\n"+rest), 0o600); err != nil {
			t.Fatal(err)
		}
		var said strings.Builder
		refused := SaveData(&said, file, []string{value})
		text, _ := os.ReadFile(file) // Load reports the error
		loaded, err := target.Load(file)
		if err != nil || (refused == nil) != fits || slices.Equal(loaded.Data, []string{value}) != fits {
			t.Errorf("%s gives %q: %v, %v", value, loaded.Data, refused, err)
		}
		if all := fmt.Sprint(said.String(), refused, string(text)); strings.Contains(all, "hunter2") {
			t.Errorf("the password is in %s", all)
		}
	}
}
