//go:build !linux

package capture

// isBeingWritten cannot tell on this system whether a process has a file open.
func isBeingWritten(string) bool { return false }
