//go:build !linux

package loadgen

import "time"

// sleepThread uses the runtime's timers here. Their delay is part of the lateness.
func sleepThread(d time.Duration) { time.Sleep(d) }

func setExactSleep(bool) {}
