package install

import (
	"context"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

const brew = "brew"

// brewSource installs with Homebrew. That changes the machine, so the user must agree.
var brewSource = source{
	programs: []string{brew},
	has:      func(s Server) bool { return s.Brew != "" },
	folders:  brewFolders,
	get:      getFromBrew,
}

// brewFolders are those of a formula. Homebrew puts neither sbin nor a formula with a version on the PATH.
func brewFolders(s Server) []string {
	program, err := exec.LookPath(brew)
	if err != nil {
		return nil
	}
	home := filepath.Join(filepath.Dir(program), "..", "opt", path.Base(strings.Fields(s.Brew)[0]))
	return []string{filepath.Join(home, "bin"), filepath.Join(home, "sbin")}
}

func brewCommand(servers []Server) []string {
	command := []string{brew, "install"}
	for _, s := range servers {
		command = append(command, strings.Fields(s.Brew)...)
	}
	return command
}

func getFromBrew(ctx context.Context, user User, servers []Server) error {
	command := brewCommand(servers)
	if user.Confirm == nil || !user.Confirm(ctx, notInstalled(servers)+". Run "+strings.Join(command, " ")+"?") {
		return nil
	}
	return run(ctx, command...)
}
