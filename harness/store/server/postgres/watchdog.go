package postgres

import (
	"fmt"
	"io"
	"os/exec"
	"strings"
	"syscall"
)

// watchdogScript reads the events of the cluster. If its input ends without "dismissed", the program that wrote them is dead. Then the script
// resumes the server if it was paused, ends it within about two seconds, and removes the folder. A server that a fault has killed leaves its
// shared memory in the kernel, under the id on line 7 of its pid file. If that cannot be removed, the folder stays too, and the next start
// removes both.
const watchdogScript = `
server= frozen=
while read -r event pids; do
	case $event in
	started) server=$pids ;;
	ended) server= frozen= ;;
	paused) frozen=$pids ;;
	resumed) frozen= ;;
	dismissed) exit 0 ;;
	esac
done
if [ -n "$server" ]; then
	kill -QUIT $server
	[ -z "$frozen" ] || kill -CONT $frozen
	left=100
	while [ $left -gt 0 ] && kill -0 $server; do
		sleep 0.02
		left=$((left - 1))
	done
	kill -KILL $server
fi 2>/dev/null
segment=$(sed -n '7s/.* //p' "$1/data/postmaster.pid" 2>/dev/null)
if [ -n "$segment" ] && [ -r /proc/sysvipc/shm ]; then
	while read -r key id mode size creator last attached rest; do
		if [ "$id" = "$segment" ] && [ "$attached" = 0 ]; then ipcrm -m "$id" || exit 1; fi
	done </proc/sysvipc/shm
fi 2>/dev/null
rm -rf "$1"
`

// watchdog is a shell that cleans up after this program if it is killed. The
// parent-death signal is not enough: it does not reach a paused process, exists on Linux
// only, and removes no files.
type watchdog struct {
	cmd    *exec.Cmd
	events io.WriteCloser
}

func startWatchdog(folder string) (*watchdog, error) {
	cmd := exec.Command("/bin/sh", "-c", watchdogScript, "sh", folder)
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not reach it
	events, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("watch over the cluster: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("watch over the cluster: %w", err)
	}
	return &watchdog{cmd: cmd, events: events}, nil
}

// notify sends an event to the script. An error is ignored, since the run itself does not
// need the watchdog.
func (w *watchdog) notify(event string, pids ...int) {
	_, _ = fmt.Fprintln(w.events, event, strings.Trim(fmt.Sprint(pids), "[]"))
}

// stop ends the watchdog, which then removes nothing.
func (w *watchdog) stop() {
	w.notify("dismissed")
	_ = w.events.Close()
	_ = w.cmd.Wait()
}
