package netwatch

import (
	"os"

	"golang.org/x/sys/unix"
)

// TrapThread lets the watch decide on the connections of every process that this thread starts from now on. The
// goroutine must stay locked to its thread for good. It does nothing where CanRefuse is false.
func (w *Watch) TrapThread() error {
	if os.Getenv(offVariable) != "" {
		return nil
	}
	fd, err := installFilter()
	if err != nil {
		return nil
	}
	return w.traps.serve(fd, w.answer)
}

// answer lets a call go on, or refuses it.
func (w *Watch) answer(c *Call) {
	if w.allow(c) {
		c.Continue()
	} else {
		c.Return(unix.ECONNREFUSED)
	}
}
