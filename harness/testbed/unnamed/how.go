package unnamed

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

const dockerOptions = "--security-opt seccomp=unconfined --security-opt apparmor=unconfined"

// howToSeal says what lets this machine seal a service. The settings of the host also hold in a container.
// command is the part of the advice that the user must copy; it may be "".
func howToSeal(cause error) (advice, command string) {
	setting := func(name string) string {
		value, _ := os.ReadFile("/proc/sys/" + name) // few kernels have each of them
		return strings.TrimSpace(string(value))
	}
	exists := func(path string) bool { _, err := os.Stat(path); return err == nil }
	inContainer := exists("/.dockerenv") || exists("/run/.containerenv")
	status, _ := os.ReadFile("/proc/self/status")
	filtered := strings.Contains(string(status), "\nSeccomp:\t2")
	_, noNsenter := exec.LookPath("nsenter")
	switch {
	case runtime.GOOS != "linux":
		return "run the test on Linux, for example in Idemstorm's image", ""
	case errors.Is(cause, netwatch.ErrTurnedOff):
		return "unset it", ""
	case noNsenter != nil:
		return "install util-linux", ""
	case inContainer && filtered:
		return "start the container with " + dockerOptions, ""
	case setting("kernel/apparmor_restrict_unprivileged_userns") == "1":
		program, _ := os.Executable() // without it, the manual has the profile
		return howToPassAppArmor(program, inContainer)
	case setting("kernel/unprivileged_userns_clone") == "0":
		return "run sudo sysctl kernel.unprivileged_userns_clone=1", ""
	case setting("user/max_user_namespaces") == "0":
		return "run sudo sysctl user.max_user_namespaces=10000", ""
	case inContainer:
		return "start the container with " + dockerOptions, ""
	}
	return "see idemstorm help connections", ""
}

// howToPassAppArmor offers a profile that gives user namespaces to one program, and then the setting for all programs.
func howToPassAppArmor(program string, inContainer bool) (advice, command string) {
	const setting, file = "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0", "/etc/apparmor.d/idemstorm"
	const otherwise = " (or, for all programs until the next boot: " + setting + ")"
	switch {
	case inContainer:
		return "on the host, run " + setting, ""
	case program == "" || strings.ContainsAny(program, "'\"\\*?[]{}^,\n"): // the shell or AppArmor would interpret them
		return "add the AppArmor profile that idemstorm help connections shows" + otherwise, ""
	}
	profile := `abi <abi/4.0>, profile idemstorm "` + program + `" flags=(unconfined) { userns, }`
	command = fmt.Sprintf("echo '%s' | sudo tee %s && sudo apparmor_parser -r %[2]s", profile, file)
	return "allow it for this program: " + command + otherwise, command
}
