package record

import (
	"bytes"
	"os"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Each build of Next.js gives its server actions other ids. So exported clicks also name the action, and the player
// looks for its id in the build that it finds.

const actionHeader = "Next-Action"

// builtActions has the file and the name of each server action, by its id.
type builtActions map[string]string

func actionsBuiltFor(t target.Target) builtActions {
	manifest, _ := os.ReadFile(target.ServerActionsManifest(t)) // most projects have none
	built := builtActions{}
	for _, runtime := range []string{"node", "edge"} {
		for id, entry := range gjson.GetBytes(manifest, runtime).Map() {
			file, name := entry.Get("filename").Str, entry.Get("exportedName").Str
			if file != "" && name != "" {
				built[id] = file + " " + name
			}
		}
	}
	return built
}

// actionID returns the id of the action that a click calls. A form without JavaScript has it in the name of a field.
func actionID(c Click) (id string) {
	_, rest, _ := bytes.Cut(c.Body, []byte(`name="$ACTION_ID_`))
	inForm, _, _ := bytes.Cut(rest, []byte(`"`))
	if id = c.Header.Get(actionHeader); id == "" {
		return string(inForm)
	}
	return id
}

// renew returns the click with the id that its action has now.
func (b builtActions) renew(c *Click) *Click {
	old := actionID(*c)
	for id, action := range b {
		if action == c.Action && old != "" {
			renewed := c.withTexts(func(text string) string { return strings.ReplaceAll(text, old, id) })
			return &renewed
		}
	}
	return c
}

// aboutLostAction explains an answer by which Next.js says that it lacks the id of a click; "" for any other.
func aboutLostAction(a answer) string {
	if a.header.Get("X-Nextjs-Action-Not-Found") == "" {
		return ""
	}
	return ", since this build lacks the id of its server action (give each build the same " + target.ServerActionsKey + ", and click again)"
}
