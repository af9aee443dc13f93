package loadgen

import (
	"time"

	"golang.org/x/sys/unix"
)

// sleepThread sleeps without the runtime's timers. A signal may wake it early, so callers check the clock.
func sleepThread(d time.Duration) {
	ts := unix.NsecToTimespec(int64(d))
	_ = unix.Nanosleep(&ts, nil)
}

// setExactSleep tells the kernel to wake this thread on time, instead of up to fifty microseconds later together with others. false restores the
// default. If the kernel refuses, the lateness shows it.
func setExactSleep(exact bool) {
	slack := uintptr(0) // the thread's default
	if exact {
		slack = 1 // nanosecond
	}
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, slack, 0, 0, 0)
}
