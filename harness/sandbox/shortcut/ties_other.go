//go:build !linux

package shortcut

// isTiedTo is true: only Linux shows the descriptors of a process.
func isTiedTo(int, []int) bool { return true }
