//go:build live

package claimtest

import "time"

// SetHangTime shortens the wait for strategies that are expected to hang.
func SetHangTime(d time.Duration) { hangTime = d }
