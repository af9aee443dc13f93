package cases

import "syscall"

// ownSession gives a command its own share of the processors; see cmd/scripts/run-live. The end of the test interrupts it.
func ownSession() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGINT}
}
