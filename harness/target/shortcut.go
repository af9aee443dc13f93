package target

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// kindOf is launch.Spec.Kind for a process of this target.
func (t Target) kindOf(who seal.Process) string {
	if len(t.Start.Command) > 2 && t.Start.Command[2] == repeatScript { // that launcher is the schedule
		return ""
	}
	if !t.usesPlaceholder("{{replica}}") {
		who.Number = 0
	}
	s := t.Start
	return fmt.Sprintf("%v %q", who, []any{t.WorkDir(), s.Command, t.settingArgs(), s.Env, s.Files, s.Compose, t.envFileVariables()})
}

// SkipsLauncher reports whether a process was last started without the launcher of its command.
func SkipsLauncher(r *Replica) bool { return r.IsChild() && r.child.SkipsLauncher() }
