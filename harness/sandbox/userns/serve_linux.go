package userns

import (
	"encoding/gob"
	"os"
	"runtime/debug"
	"strconv"

	"golang.org/x/sys/unix"
)

// The descriptors of a holder.
const (
	Channel   = 3
	FirstFile = 4
)

// Serve does nothing unless this process is a holder of the kind, and then never returns. The harness is also a library,
// so a holder cannot be a subcommand: call it from init. answer makes the descriptors for a request.
func Serve[T any](k Kind, setUp func(T) error, answer func(request []byte) ([]int, error)) {
	if len(os.Args) != 1 || os.Args[0] != k.Name {
		return
	}
	var m message[T]
	if gob.NewDecoder(os.Stdin).Decode(&m) != nil || m.Outside == "" || m.Outside == mountsOf("self") {
		unix.Exit(1) // it is in no namespace of its own, and must change nothing
	}
	failure := setUp(m.Input)
	m = message[T]{} // the input may have megabytes
	debug.FreeOSMemory()
	for request := make([]byte, 16); ; {
		switch n, err := unix.Read(Channel, request); {
		case err == unix.EINTR:
		case n <= 0:
			endDaemons(k)
			unix.Exit(0) // os.Exit would wait for the race detector
		case failure != nil:
			send(nil, failure)
		default:
			send(answer(request[:n]))
		}
	}
}

// send answers with one byte and the descriptors, or with the text of an error. It closes the descriptors.
func send(fds []int, err error) {
	if err == nil {
		err = unix.Sendmsg(Channel, []byte{0}, unix.UnixRights(fds...), nil, 0)
	}
	if err != nil {
		_, _ = unix.Write(Channel, []byte(err.Error())) // the next read shows a closed channel
	}
	for _, fd := range fds {
		_ = unix.Close(fd)
	}
}

func mountsOf(pid string) string { return namespaceOf(pid, "mnt") }

// namespaceOf is "" if the process has ended or belongs to another user.
func namespaceOf(pid, kind string) string {
	name, _ := os.Readlink("/proc/" + pid + "/ns/" + kind)
	return name
}

// endDaemons kills what the service has left in the namespace. Without a network or its files, a daemon such as Gradle's
// or Spring's would fail the user's next command.
func endDaemons(k Kind) {
	kind := "mnt"
	if k.Network {
		kind = "net"
	}
	own := namespaceOf("self", kind)
	entries, _ := os.ReadDir("/proc") // this program was started through it
	for _, entry := range entries {
		if pid, err := strconv.Atoi(entry.Name()); err == nil && pid != os.Getpid() && own != "" && namespaceOf(entry.Name(), kind) == own {
			_ = unix.Kill(pid, unix.SIGKILL) // it may have ended
		}
	}
}
