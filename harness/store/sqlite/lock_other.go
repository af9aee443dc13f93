//go:build !linux

package sqlite

// setOwnLock is F_OFD_SETLK of macOS, which package unix lacks.
const setOwnLock = 90
