package confine

import (
	"os/exec"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// Connections says whether this system keeps confined programs from other addresses.
func Connections() bool { return netwatch.CanRefuse() }

// Thread confines the connections of all that this thread starts from now on. The goroutine must stay locked to its
// thread for good.
func Thread() error { return watch.TrapThread() }

// start starts a command from a thread whose limits it inherits.
func start(cmd *exec.Cmd, folders []string) error {
	if netwatch.GainsPrivileges(cmd.Path) { // a snap would not start; it has a confinement of its own
		return cmd.Start()
	}
	return process.StartLimited(cmd, func() error {
		if err := Thread(); err != nil {
			return err
		}
		return LimitWrites(folders)
	})
}
