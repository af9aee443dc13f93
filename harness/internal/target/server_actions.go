package target

import (
	"cmp"
	"encoding/base64"
	"os"
	"path/filepath"

	"github.com/tidwall/gjson"
)

const actionsKey = "NEXT_SERVER_ACTIONS_ENCRYPTION_KEY"

// serverActionsKey is a variable for the processes of a recording. Next.js derives the ids of its server actions from a
// key that it draws at its first start, so a recorded action would be unknown to the next process. The project's own key
// stays, and so does that of a build.
func (t Target) serverActionsKey() []string {
	if t.Record == "" || os.Getenv(actionsKey) != "" || t.Project().Lookup(actionsKey) != "" {
		return nil
	}
	key := base64.StdEncoding.EncodeToString([]byte("only for the tests of Idemstorm."))
	build := filepath.Join(t.WorkDir(), ".next")
	if _, err := os.Stat(filepath.Join(build, "BUILD_ID")); err == nil {
		manifest, _ := os.ReadFile(filepath.Join(build, "server", "server-reference-manifest.json")) // it may have no actions
		key = cmp.Or(gjson.GetBytes(manifest, "encryptionKey").Str, key)
	}
	return []string{actionsKey + "=" + key}
}
