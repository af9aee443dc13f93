//go:build unix && (!linux || race)

package http1

import "syscall"

// Only these calls tell the race detector that an answer comes after the work of a handler in the same process.

func sendNow(fd uintptr, p []byte) (int, error) { return syscall.Write(int(fd), p) }

func readNow(fd uintptr, p []byte) (int, error) { return syscall.Read(int(fd), p) }
