package target

import (
	"cmp"
	"encoding/base64"
	"os"
	"path/filepath"

	"github.com/tidwall/gjson"
)

// ServerActionsKey is the variable from which Next.js takes the key of its server actions.
const ServerActionsKey = "NEXT_SERVER_ACTIONS_ENCRYPTION_KEY"

// ServerActionsManifest is the file in which a build of Next.js lists its server actions; "" without a build.
func ServerActionsManifest(t Target) string {
	build := filepath.Join(t.WorkDir(), ".next")
	if _, err := os.Stat(filepath.Join(build, "BUILD_ID")); err != nil {
		return ""
	}
	return filepath.Join(build, "server", "server-reference-manifest.json")
}

// serverActionsKey is a variable for the processes of a recording. Next.js derives the ids of its server actions from a
// key that it draws at its first start, so a recorded action would be unknown to the next process. The project's own key
// stays, and so does that of a build.
func (t Target) serverActionsKey() []string {
	if t.Record == "" || os.Getenv(ServerActionsKey) != "" || t.Project().Lookup(ServerActionsKey) != "" {
		return nil
	}
	key := base64.StdEncoding.EncodeToString([]byte("only for the tests of Idemstorm."))
	manifest, _ := os.ReadFile(ServerActionsManifest(t)) // there may be no build, or no actions
	key = cmp.Or(gjson.GetBytes(manifest, "encryptionKey").Str, key)
	return []string{ServerActionsKey + "=" + key}
}
